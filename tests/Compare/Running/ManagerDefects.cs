using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>
/// The defects among <see cref="UpstreamDefects"/> that concern field managers and writes that change nothing.
/// </summary>
internal static partial class ManagerDefects
{
    /// <summary>Marks the response to an apply that states as empty what the same manager had filled.</summary>
    public const string EmptiesApplied = "emptiesApplied";

    private const string Managers = "body.metadata.managedFields";

    /// <summary>
    /// Server-side apply turns an object or a list into null when it takes the last field out, even one that the
    /// request states as empty.
    /// </summary>
    public static bool LosesEmptied(Exchange exchange)
    {
        (Step step, JsonNode expected, JsonNode actual) = exchange;
        if (step is not { IsCustom: true, ContentType: Step.Apply })
        {
            return expected[EmptiesApplied] is not null;
        }

        if (expected.TextAt("body.message").Contains("Invalid value: \"null\""))
        {
            return !step.Body.Text().Contains("null") || expected.TextAt("body.message").Contains("object: \"null\"")
                || expected.TextAt("body.message").Contains("array: \"null\"");
        }

        if (exchange.ExpectedCode != 200)
        {
            return exchange is { ExpectedCode: 422, ActualCode: 200 or 422 } && DiffersOnlyAtEmptied(exchange);
        }

        HashSet<string> kept = [.. expected.Tree().Select(JsonTrees.Pointer)];
        HashSet<string> stated = expected[EmptiesApplied] is null ? [] : [.. step.EmptiedPointers()];
        // Defaults may have filled what the request left empty.
        return Contents(actual).Any(node => !kept.Contains(node.Pointer())
                && (node.Text() is "{}" or "[]" || stated.Contains(node.Pointer()["/body".Length..])))
            || step.Body.Tree().Any(node => node.Text() == "[]" && (int)actual["code"]! == 422
                && !kept.Contains($"/body{node.Pointer()}"))
            || (exchange.ActualCode == 422 && step.EmptiedPointers().Any(pointer => !kept.Contains($"/body{pointer}")
                && exchange.ActualMessage.Contains(pointer[1..].Replace('/', '.'))));
    }

    /// <summary>The errors that differ are all those of an empty value of the request, or of a parent.</summary>
    private static bool DiffersOnlyAtEmptied(Exchange x)
    {
        static IEnumerable<(string Field, string Message)> Causes(JsonNode response) => response
            .At("body.details.causes").Children().Select(static each => (each.TextAt("field"), each.TextAt("message")));
        HashSet<(string Field, string Message)> disputed = [.. Causes(x.Expected)];
        disputed.SymmetricExceptWith(Causes(x.Actual));
        disputed.RemoveWhere(static cause => cause.Field == "<nil>");
        string[] emptied = [.. x.Step.EmptiedPointers()];
        return disputed.Count > 0 && disputed
            .Select(static cause => $"/{cause.Field.Replace("]", "").Replace('[', '/').Replace('.', '/')}")
            .All(field => emptied.Any(pointer => pointer.StartsWith(field, StringComparison.Ordinal)));
    }

    private static IEnumerable<JsonNode> Contents(JsonNode response) =>
        response.At("body.spec").Tree().Concat(response.At("body.status").Tree());

    /// <summary>
    /// It stores a write that changes nothing if it has not stored the defaults yet, or if only the time of a manager
    /// is new. It counts that as a generation or as a change of the field's manager if an empty list, an empty map or a
    /// null is dropped.
    /// </summary>
    public static bool StoresUnchanged(Exchange exchange)
    {
        (Step step, JsonNode expected, JsonNode actual) = exchange;
        if (exchange.ExpectedCode >= 300 || step.Method is not ("PUT" or "PATCH" or "DELETE"))
        {
            return false;
        }

        bool hasEmpty = ((string[])["[]", ":{}", ":null"]).Any(step.Body.Text().Contains);
        string[] counters = hasEmpty ? ["resourceVersion", "generation"] : ["resourceVersion"];
        (expected, actual) = (expected.DeepClone(), actual.DeepClone());
        // A dry run keeps the version, so only a manager's first time shows it.
        bool isRaised = step.IsDryRun && CountTimes(expected) > CountTimes(actual)
            && expected.At(Managers).Children().Count() == actual.At(Managers).Children().Count();
        foreach (string path in counters.Select(static name => $"body.metadata.{name}"))
        {
            if (long.TryParse(expected.TextAt(path), out long theirs)
                && long.TryParse(actual.TextAt(path), out long own) && theirs > own)
            {
                isRaised = true;
                expected.At(path).Detach();
                actual.At(path).Detach();
            }
        }

        foreach (JsonNode response in (JsonNode[])[expected, actual])
        {
            response.At(Managers).Children().ToList().ForEach(static manager => manager["time"].Detach());
            (hasEmpty ? response.At(Managers) : null).Detach();
        }

        return isRaised && Mismatch.Find(step, expected, actual).Count == 0;
    }

    /// <summary>
    /// It forgets all managers of an object when a list's element lacks its key, when a part that it then discards has
    /// the wrong type, or when a custom object is given a manager of another API group.
    /// </summary>
    public static bool ForgetsManagers(Exchange x) =>
        x.Actual.At(Managers) is { } managers
        && (managers.Text().Contains("\"k:{}\"") || (x.Expected.At(Managers) is null
            && (LacksKey().IsMatch(x.RequestText) || HasForeignManager(x.Step)
                || (x.Step.IsCustom && $"{x.Step.Resource}{x.RequestText}".Contains("status")))))
        && DiffersOnlyInManagers(x);

    private static bool HasForeignManager(Step step) =>
        step.IsCustom && step.Body.At("metadata.managedFields").Children().Any(static manager =>
            manager.TextAt("apiVersion").Split('/') is [not ("" or "example.org"), ..]);

    /// <summary>Within an atomic value, Go tells an empty list or map from the missing one that it stores.</summary>
    public static bool CountsEmptyAsChange(Exchange x)
    {
        if (x.Step is not { IsCustom: false, Method: "PUT" or "PATCH", ContentType: not Step.Apply })
        {
            return false;
        }

        HashSet<string> holders = [.. x.Step.EmptiedPointers().SelectMany(static pointer => pointer.Split('/'))];
        HashSet<(string Manager, string Pointer)> disputed = OwnedLeaves(x.Expected);
        disputed.SymmetricExceptWith(OwnedLeaves(x.Actual));
        return holders.Count > 0
            && disputed.All(leaf => holders.Contains(leaf.Pointer.Split("/f:")[^1].Split('/')[0]))
            && DiffersOnlyInManagers(x);
    }

    /// <summary>
    /// A write of a scale that leaves the replicas to their manager moves them into a new entry, without a time.
    /// </summary>
    public static bool SplitsManager(Exchange x) =>
        x.Expected.At(Managers).Children().GroupBy(NameOf).Any(static entries => entries.Count() > 1
            || (entries.First() is var only && only.TextAt("operation") == "Update" && only["time"] is null
                && only.TextAt("subresource") != "scale"))
        && DiffersOnlyInManagers(x);

    private static int CountTimes(JsonNode response) =>
        response.At(Managers).Children().Count(static entry => entry["time"] is not null);

    private static string NameOf(JsonNode entry) =>
        $"{entry["manager"]} {entry["operation"]} {entry["apiVersion"]} {entry["subresource"]}";

    private static HashSet<(string Manager, string Pointer)> OwnedLeaves(JsonNode response) =>
    [
        .. response.At(Managers).Children().SelectMany(static entry => entry["fieldsV1"].Tree()
            .Where(static node => node is JsonObject { Count: 0 })
            .Select(leaf => (NameOf(entry), leaf.Pointer().Split("/fieldsV1", 2)[1]))),
    ];

    /// <summary>A change of managers is stored, so it is one of the resource version too.</summary>
    private static bool DiffersOnlyInManagers(Exchange x)
    {
        if (x.ExpectedCode >= 300 || JsonNode.DeepEquals(x.Expected.At(Managers), x.Actual.At(Managers)))
        {
            return false;
        }

        (JsonNode expected, JsonNode actual) = (x.Expected.DeepClone(), x.Actual.DeepClone());
        foreach (JsonNode response in (JsonNode[])[expected, actual])
        {
            response.At(Managers).Detach();
            response.At("body.metadata.resourceVersion").Detach();
        }

        return Mismatch.Find(x.Step, expected, actual).Count == 0;
    }

    /// <summary>An empty element, a condition without a type, or a JSON patch of an element of the status.</summary>
    [GeneratedRegex("""\[\{\}|conditions.*\{(?![^}]*"type":"[^"])|"/status/[^"]*/\d+/\w+(?=")""")]
    private static partial Regex LacksKey();
}
