using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>
/// The defects among <see cref="AcceptedDifferences"/> that concern field managers and writes that change nothing.
/// </summary>
internal static partial class ManagerDefects
{
    /// <summary>Marks the response to an apply that states as empty what the same manager had filled.</summary>
    public const string EmptiesApplied = "emptiesApplied";

    private const string Managers = "body.metadata.managedFields";

    /// <summary>Whether one of them explains all that differs between two responses to a successful request.</summary>
    public static bool IsShown(Step step, JsonNode expected, JsonNode actual) =>
        StoresUnchanged(step, expected, actual)
        || ((ForgetsManagers(step, expected, actual) || SplitsManager(expected) || CountsEmptyAsChange(step)
                || RemovesHiddenPolicy(expected, actual))
            && DiffersOnlyInManagers(step, expected, actual));

    /// <summary>
    /// Server-side apply turns an object or a list into null when it takes the last field out, even one that the
    /// request states as empty.
    /// </summary>
    public static bool LosesEmptied(Step step, JsonNode expected, JsonNode actual)
    {
        if (!step.IsCustom)
        {
            return expected[EmptiesApplied] is not null && !JsonNode.DeepEquals(expected, actual);
        }

        if (expected.TextAt("body.message").Contains("Invalid value: \"null\""))
        {
            return !step.Body.Text().Contains("null") || expected.TextAt("body.message").Contains("object: \"null\"")
                || expected.TextAt("body.message").Contains("array: \"null\"");
        }

        if ((int)expected["code"]! != 200)
        {
            return false;
        }

        HashSet<string> kept = [.. expected.Tree().Select(JsonTrees.Pointer)];
        return Contents(actual).Any(node => node.Text() is "{}" or "[]" && !kept.Contains(node.Pointer()))
            || step.Body.Tree().Any(node => node.Text() == "[]" && (int)actual["code"]! == 422
                && !kept.Contains($"/body{node.Pointer()}"));
    }

    private static IEnumerable<JsonNode> Contents(JsonNode response) =>
        response.At("body.spec").Tree().Concat(response.At("body.status").Tree());

    /// <summary>
    /// It stores a write that changes nothing if it has not stored the defaults yet, or if only the time of a manager
    /// is new. It counts that as a generation or as a change of the field's manager if an empty list, an empty map or a
    /// null is dropped.
    /// </summary>
    private static bool StoresUnchanged(Step step, JsonNode expected, JsonNode actual)
    {
        bool hasEmpty = ((string[])["[]", ":{}", ":null"]).Any(step.Body.Text().Contains);
        string[] counters = hasEmpty ? ["resourceVersion", "generation"] : ["resourceVersion"];
        (expected, actual) = (expected.DeepClone(), actual.DeepClone());
        bool isRaised = false;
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
            AcceptedDifferences.Remove(step, response);
            response.At(Managers).Children().ToList().ForEach(static manager => manager["time"].Detach());
            (hasEmpty ? response.At(Managers) : null).Detach();
        }

        return isRaised && step.Method is "PUT" or "PATCH" or "DELETE" && JsonNode.DeepEquals(expected, actual);
    }

    /// <summary>
    /// It forgets all managers of an object when a list's element lacks its key, or when a part that it then discards
    /// has the wrong type.
    /// </summary>
    private static bool ForgetsManagers(Step step, JsonNode expected, JsonNode actual) =>
        actual.At(Managers) is { } managers
        && (managers.Text().Contains("\"k:{}\"") || (expected.At(Managers) is null
            && (LacksKey().IsMatch(step.Body.Text())
                || (step.IsCustom && $"{step.Resource}{step.Body.Text()}".Contains("status")))));

    /// <summary>Within an atomic value, Go tells an empty list or map from the missing one that it stores.</summary>
    private static bool CountsEmptyAsChange(Step step) =>
        step is { IsCustom: false, Method: "PUT" or "PATCH", ContentType: not Step.Apply }
        && LeavesEmpty().IsMatch(step.Body.Text());

    /// <summary>It stores the traffic policy of an ExternalName unseen, so the next update removes that.</summary>
    private static bool RemovesHiddenPolicy(JsonNode expected, JsonNode actual) =>
        actual.TextAt("body.spec.type") == "ExternalName"
        && actual.At(Managers).Text().Contains("f:internalTrafficPolicy")
        && !expected.At(Managers).Text().Contains("f:internalTrafficPolicy");

    /// <summary>A write of a scale that leaves the replicas to their manager gives that one a second entry.</summary>
    private static bool SplitsManager(JsonNode expected) => expected.At(Managers).Children()
        .GroupBy(static each => $"{each["manager"]} {each["operation"]} {each["apiVersion"]} {each["subresource"]}")
        .Any(static entries => entries.Count() > 1);

    /// <summary>A change of managers is stored, so it is one of the resource version too.</summary>
    private static bool DiffersOnlyInManagers(Step step, JsonNode expected, JsonNode actual)
    {
        if (JsonNode.DeepEquals(expected.At(Managers), actual.At(Managers)))
        {
            return false;
        }

        (expected, actual) = (expected.DeepClone(), actual.DeepClone());
        foreach (JsonNode response in (JsonNode[])[expected, actual])
        {
            response.At(Managers).Detach();
            response.At("body.metadata.resourceVersion").Detach();
        }

        return Mismatch.Find(step, expected, actual).Count == 0;
    }

    /// <summary>An empty element, or a condition without a type.</summary>
    [GeneratedRegex("""\[\{\}|conditions.*\{(?![^}]*"type")""")]
    private static partial Regex LacksKey();

    /// <summary>An empty list, the removal of a first element, or an empty map.</summary>
    [GeneratedRegex(
        @":\[\]|""remove"",""path"":""[^""]*/0"""
        + @"|([lL]abels|annotations|[aA]ttributes|capacity|counters|properties|requests)"":\{\}")]
    private static partial Regex LeavesEmpty();
}
