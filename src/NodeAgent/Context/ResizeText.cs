using System.Text.Json.Nodes;

namespace Keelson.NodeAgent.Context;

/// <summary>The resources of a pod's containers as JSON, for the event that ends a resize.</summary>
internal static class ResizeText
{
    public static string Of(PodSpec spec) =>
        Join(("initContainers", Of(spec.InitContainers)), ("containers", Of(spec.Containers))).ToJsonString();

    private static JsonArray? Of(List<Container>? containers) => containers is not { Count: > 0 } ? null : new(
    [
        .. containers.Select(static one => Join(
            ("name", one.Name),
            ("resources", Join(("limits", Of(one.Resources.Limits)), ("requests", Of(one.Resources.Requests)))))),
    ]);

    private static JsonObject? Of(Dictionary<string, Quantity>? amounts) => amounts is not { Count: > 0 } ? null : Join(
    [
        .. amounts.OrderBy(static one => one.Key, StringComparer.Ordinal)
            .Select(static one => (one.Key, (JsonNode?)one.Value.ToString())),
    ]);

    private static JsonObject Join(params (string Name, JsonNode? Value)[] fields) => new(
        fields.Where(static one => one.Value is not null)
            .Select(static one => KeyValuePair.Create(one.Name, one.Value)));
}
