using Keelson.Compare.Cases;

namespace Keelson.Compare.Generators;

/// <summary>Makes selectors and query parameters that no client library would write.</summary>
internal sealed class RandomQueries(Random random)
{
    private static readonly string[] LabelTokens =
        ["a", "a", "b", "1", "=", "==", "!=", "!", ",", " ", " in ", " notin ", "in", "(", ")", "(a)", ">", "<", "/"];

    private static readonly string[] FieldTokens = ["a", "sample", "=", "!", ",", " ", "\\", "\\,", "metadata.name="];

    private static readonly string[] OfReads =
    [
        "resourceVersion=", "resourceVersion=a", "resourceVersionMatch=Exact", "resourceVersionMatch=a", "limit=0",
        "limit=-1", "limit=a", "continue=a", "export=true", "export=false", "sendInitialEvents=true", "watch=false",
        "includeObject=None", "includeObject=Object", "includeObject=a", "timeoutSeconds=a", "pretty=true",
    ];

    private static readonly string[] OfDeletions =
    [
        "gracePeriodSeconds=0", "gracePeriodSeconds=5", "gracePeriodSeconds=", "gracePeriodSeconds=a", "uid=a", "uid=",
        "propagationPolicy=Orphan", "propagationPolicy=", "orphanDependents=true", "orphanDependents=",
    ];

    private static readonly string[] OfWrites =
        ["dryRun=a", "dryRun=", "fieldValidation=a", "fieldValidation=", "force=false", "force=", "timeout=a"];

    public string LabelSelector() => random.Percent(70)
        ? random.Pick("a", "!a", "a=b", "a in (a,b)", "a b")
        : random.Pick("a", "a", "") + Join(LabelTokens);

    /// <summary>Text to append to a valid field selector.</summary>
    public string FieldSuffix() => random.Percent(85) ? "" : Join(FieldTokens);

    /// <summary>Spares requests that may fail anyway: which of two mistakes is reported is not compared.</summary>
    public Step AddParameter(Step step)
    {
        if (step.Path.Contains("Selector=", StringComparison.Ordinal)
            || step.Resource.EndsWith("/scale", StringComparison.Ordinal))
        {
            return step;
        }

        string[] pair = random.Pick(step.Method switch { "GET" => OfReads, "DELETE" => OfDeletions, _ => OfWrites })
            .Split('=');
        return step.Path.Contains($"{pair[0]}=", StringComparison.Ordinal) ? step : step.With(pair[0], pair[1]);
    }

    private string Join(string[] tokens) =>
        string.Concat(Enumerable.Range(0, random.Next(1, 5)).Select(_ => random.Pick(tokens)));
}
