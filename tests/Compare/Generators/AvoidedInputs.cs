using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Generators;

/// <summary>
/// Inputs that Keelson treats differently on purpose (see tests/Compare/README.md). They would leave the servers
/// with different field managers, so that nothing after them could be compared.
/// </summary>
internal static partial class AvoidedInputs
{
    /// <summary>
    /// Removes fields of features that are off, and empty lists where Go tells them from missing ones.
    /// </summary>
    public static JsonObject Remove(JsonObject value, ValueShape shape)
    {
        // Children come first, because a removal can leave their parent empty.
        foreach ((JsonNode node, ValueShape own) in shape.Walk(value).Reverse())
        {
            if (own.IsDisabled || (own.IsAlwaysWritten && node is JsonArray { Count: 0 }) || IsDropped(node)
                || IsEmptyPodResources(node) || IsRefusedAlthoughEmpty(node) || IsIgnoredSchema(node)
                || IsUntypedFields(node))
            {
                node.Detach();
            }
        }

        return value;
    }

    /// <summary>
    /// With these fields, Kubernetes lets an update or an apply create an object that is deleted already.
    /// </summary>
    public static JsonObject WithoutDeletion(JsonObject value)
    {
        value.At("metadata.deletionTimestamp").Detach();
        value.At("metadata.deletionGracePeriodSeconds").Detach();
        return value;
    }

    /// <summary>With these, Kubernetes 1.34 ignores the containers' resources for the pod's QoS class.</summary>
    private static bool IsEmptyPodResources(JsonNode node) =>
        node is JsonObject { Parent: JsonObject spec } && spec.ContainsKey("containers")
        && node.GetPropertyName() == "resources" && !node.Tree().OfType<JsonValue>().Any();

    /// <summary>In the managers of a template, these make Kubernetes forget those of the object.</summary>
    private static bool IsUntypedFields(JsonNode node) =>
        node is not JsonObject and { Parent: JsonObject } && node.GetPropertyName() == "fieldsV1";

    private static bool IsRefusedAlthoughEmpty(JsonNode node) =>
        node is JsonArray { Count: 0 } or JsonObject { Count: 0 } && RefusedWhenEmpty().IsMatch(node.Pointer());

    /// <summary>Where a schema is expected, Kubernetes drops these without a word.</summary>
    private static bool IsIgnoredSchema(JsonNode node) =>
        node is JsonValue or JsonArray { Count: 0 } && NestedSchema().IsMatch(node.Pointer());

    [GeneratedRegex(
        @"^/(spec/overhead|parameters)$|/ephemeralContainers/\d+/(ports|resizePolicy|resources/\w+)$"
        + "|Schema.*/dependencies$"
        + "|Schema/(x-kubernetes-list-map-keys|enum|allOf|anyOf|oneOf|definitions|patternProperties)$")]
    private static partial Regex RefusedWhenEmpty();

    [GeneratedRegex("openAPIV3Schema.*/(items|dependencies/[^/]*)$")]
    private static partial Regex NestedSchema();

    private static bool IsDropped(JsonNode node) =>
        node.Parent is JsonObject { Parent: JsonArray { Parent: JsonObject } list }
        && (list.GetPropertyName(), node.GetPropertyName()) switch
        {
            ("volumes", "image") or ("containers" or "ephemeralContainers", "restartPolicy") => true,
            ("endpoints", "deprecatedTopology") => true,
            ("initContainers", "restartPolicy") => node.ToString() != "Always",
            _ => false,
        };
}
