using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>
/// Differences that are kept on purpose. These and those of AvoidedInputs are all listed in
/// docs/operations/compatibility.md.
/// </summary>
internal static partial class AcceptedDifferences
{
    /// <summary>Whether kube-apiserver shows a defect that Keelson does not copy. The case ends there.</summary>
    public static bool IsDefect(Step step, JsonNode expected, JsonNode actual) => (int)expected["code"]! switch
    {
        // It calls a bad request an internal error, or fails on what it has stored itself.
        500 => (int)actual["code"]! is 400 or 409 or 422 || Failures().IsMatch(expected.TextAt("body.message")),
        // It forgets all managers of an object when a list's element lacks its key.
        < 300 when actual.At("body.metadata.managedFields").Text().Contains("\"k:{}\"") => true,
        _ => step is { IsCustom: true, ContentType: Step.Apply } && LosesEmptied(step, expected, actual),
    };

    /// <summary>Takes the others out of a response.</summary>
    public static void Remove(Step step, JsonNode response)
    {
        foreach (JsonObject node in response.Tree().OfType<JsonObject>())
        {
            // Descriptions are in Keelson's own words.
            node["columnDefinitions"].Children().ToList().ForEach(static column => column["description"].Detach());
            if (node.TextAt("kind") is "Table" or "PartialObjectMetadataList")
            {
                node[node.ContainsKey("rows") ? "rows" : "items"] ??= new JsonArray();
            }

            // Kubernetes adds this annotation to whole objects only.
            if (node.TextAt("kind") == "PartialObjectMetadata" && node.At("metadata.annotations") is JsonObject all
                && all.Remove("deprecated.daemonset.template.generation") && all.Count == 0)
            {
                all.Detach();
            }

            // Kubernetes gives these rows a cell without a column.
            if (step.Resource.Contains("/ipaddresses") && node["cells"] is JsonArray { Count: 3 } cells)
            {
                cells.RemoveAt(2);
            }
        }

        // It warns about the template that an update replaces.
        if (step.Method != "POST" && step.Resource.Contains("/replicationcontrollers/"))
        {
            (response["warnings"] as JsonArray)?.RemoveAll(static text => text!.ToString().Contains("spec.template"));
        }
    }

    /// <summary>Where Kubernetes shows its Go types and storage keys, Keelson speaks of what the client sent.</summary>
    public static string WithoutInternals(string error) => Internals().Replace(error, "");

    /// <summary>Server-side apply turns an object or a list into null when it takes the last field out.</summary>
    private static bool LosesEmptied(Step step, JsonNode expected, JsonNode actual)
    {
        if (expected.TextAt("body.message").Contains("Invalid value: \"null\""))
        {
            return !step.Body.Text().Contains("null") || expected.TextAt("body.message").Contains("object: \"null\"")
                || expected.TextAt("body.message").Contains("array: \"null\"");
        }

        HashSet<string> kept = [.. expected.Tree().Select(JsonTrees.Pointer)];
        return (int)expected["code"]! == 200 && actual.At("body.spec").Tree().Concat(actual.At("body.status").Tree())
            .Any(node => node.Text() is "{}" or "[]" && !kept.Contains(node.Pointer()));
    }

    [GeneratedRegex("^failed to create (manager for existing fields|typed live object)|panic")]
    private static partial Regex Failures();

    [GeneratedRegex(
        """
        (?<=value:\ )(\[?\{.*\}\]?|"\{.*\}"|"map\[.*\]"|\[\]|null)(?=:\ |\ \(Field)  # a structure
        | \n.*(?=\ \(Field)                                                         # the diff of two
        | StorageError:.*AdditionalErrorMsg:\x20
        # Why a body, a patch, a selector or a URL cannot be read.
        | (?<=cannot\ be\ handled\ as\ a\ \w+:\ |^patch:\ Invalid\ value:\ "(\\.|[^"\\])*":\ )(?!strict).*
        | (?<=error\ in\ our\ request|unable\ to\ parse\ requirement|valid\ URL:|provided\ is\ unrecognized).*
        | (?<=^failed\ to\ convert\ new\ object|contents\ redacted>).*
        | (?<=:\ expected\ [a-z\ ()]+,\ got\ ).*
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Internals();
}
