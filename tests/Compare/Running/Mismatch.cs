using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>One way in which two responses differ.</summary>
/// <param name="Signature">Leaves out names and values, so that the many cases of one bug share it.</param>
internal sealed partial record Mismatch(string Signature, string Expected, string Actual)
{
    private const int SignatureLengthMax = 130;

    /// <summary>The difference is outside the contract of CONTRIBUTING.md, so it fails no comparison.</summary>
    public bool IsWording { get; private init; }

    /// <summary>The difference is in a time, or in what shows whether a write has changed a time.</summary>
    public bool IsAboutTimes { get; private init; }

    /// <param name="expected">The response of kube-apiserver.</param>
    /// <param name="actual">The response of Keelson.</param>
    public static List<Mismatch> Find(Step step, JsonNode expected, JsonNode actual)
    {
        if (JsonNode.DeepEquals(expected, actual) || UpstreamDefects.Find(new(step, expected, actual)) is not null)
        {
            return [];
        }

        (expected, actual) = (expected.DeepClone(), actual.DeepClone());
        AcceptedDifferences.Remove(step, expected);
        AcceptedDifferences.Remove(step, actual);

        string codes = $"{expected["code"]}/{actual["code"]}";
        bool keepsContract = ContractOf(expected).SetEquals(ContractOf(actual));
        List<Mismatch> texts =
        [
            .. CompareSets($"{codes} error", TakeErrors(expected), TakeErrors(actual)),
            .. CompareSets($"{codes} warning", TakeWarnings(expected), TakeWarnings(actual)),
        ];
        if (texts.Count > 0 && (!keepsContract || Exchange.IsFailure(actual)))
        {
            return [texts[0]];
        }

        return
        [
            .. texts.Select(static text => text with { IsWording = true }),
            .. Compare($"{step.Method} {expected.At("body.kind")}", expected, actual).Take(1),
        ];
    }

    /// <summary>What clients rely on in the errors and warnings of a response.</summary>
    private static HashSet<string> ContractOf(JsonNode response) =>
    [
        $"{response["code"]}",
        .. response.At("body.details.causes").Children().Select(static cause => $"{cause["field"]} {cause["reason"]}"),
        .. MatchedTexts.In($"{response.TextAt("body.message")} {response["warnings"].Text()}"),
    ];

    /// <summary>Kubernetes finds many errors and warnings in the random order of a Go map, so they are sets.</summary>
    private static List<Mismatch> CompareSets(string what, string[] expected, string[] actual)
    {
        (string[] missing, string[] extra) = ([.. expected.Except(actual)], [.. actual.Except(expected)]);
        return (missing.FirstOrDefault() ?? extra.FirstOrDefault()) is not { } first ? [] :
        [
            new Mismatch(
                $"{what} {(missing.Length > 0 ? "missing" : "extra")}: {Outline(first)}",
                string.Join(" | ", missing),
                string.Join(" | ", extra)),
        ];
    }

    private static string[] TakeWarnings(JsonNode response)
    {
        JsonNode? warnings = response["warnings"];
        warnings.Detach();
        return [.. warnings.Children()
            .Select(static text => text.ToString()["299 - \"".Length..^1].Replace("\\\"", "\""))
            .Select(AcceptedDifferences.WithoutInternals)];
    }

    /// <summary>The causes of a failure, and the part of its message that does not repeat them.</summary>
    private static string[] TakeErrors(JsonNode response)
    {
        if ((int)response["code"]! is >= 200 and < 300)
        {
            return [];
        }

        JsonNode? causes = response.At("body.details.causes");
        string message = response.TextAt("body.message");
        causes.Detach();
        response.At("body.message").Detach();
        IEnumerable<string> errors = causes.Children()
            .Select(static cause => $"{cause["field"]}: {cause["message"]} ({cause["reason"]})")
            .Concat(causes is null ? Lines(message) : [message.Split(": ")[0]]);
        return [.. errors.Select(AcceptedDifferences.WithoutInternals)];
    }

    /// <summary>A message may quote a YAML body, whose lines are no errors.</summary>
    private static string[] Lines(string message) =>
        message.Contains("provided is unrecognized") ? [message] : message.Split("\n  ");

    private static IEnumerable<Mismatch> Compare(
        string path, JsonNode? expected, JsonNode? actual) => (expected, actual) switch
        {
            _ when JsonNode.DeepEquals(expected, actual) => [],
            (JsonObject left, JsonObject right) => left.Concat(right).Select(static member => member.Key).Distinct()
                // A difference in the content causes others in the metadata.
                .OrderBy(static name => name is "metadata" or "resourceVersion")
                .SelectMany(name => left.ContainsKey(name) == right.ContainsKey(name)
                    ? Compare($"{path}.{name}", left[name], right[name])
                    : [At($"{path}.{name}", Show(left, name), Show(right, name))]),
            (JsonArray left, JsonArray right) when left.Count == right.Count =>
                left.Zip(right).SelectMany(pair => Compare(path, pair.First, pair.Second)),
            (JsonArray left, JsonArray right) => [At(path, Show(left, right), Show(right, left))],
            _ => [At(path, expected.Text(), actual.Text())],
        };

    private static Mismatch At(string path, string expected, string actual) =>
        new(Values().Replace(path, "_"), expected, actual) { IsAboutTimes = TimePaths().IsMatch(path) };

    private static string Show(JsonObject parent, string name) => parent.ContainsKey(name) ? parent[name].Text() : "";

    private static string Show(JsonArray list, JsonArray other) => $"{list.Count} elements, with " + string.Join(
        ", ", list.Where(item => !other.Any(each => JsonNode.DeepEquals(item, each))).Select(JsonTrees.Text));

    private static string Outline(string error)
    {
        string outline = Parents().Replace(Values().Replace(error, "_"), "").ReplaceLineEndings(" ");
        return outline[..Math.Min(outline.Length, SignatureLengthMax)];
    }

    [GeneratedRegex("""
        "(\\.|[^"\\])*"|\[[^\]]*\]|\{.*\}|\(.*Kind=\w+\)|-?\d+|\b(f:)?(a+|[b-d]|web)\b(?! [a-z])
        """)]
    private static partial Regex Values();

    [GeneratedRegex(@"(resourceVersion|[tT]ime|Timestamp)$")]
    private static partial Regex TimePaths();

    [GeneratedRegex(@"(\w+\.)+(?=\w+\.\w+)|^[\w.]+(?= _ )")]
    private static partial Regex Parents();
}
