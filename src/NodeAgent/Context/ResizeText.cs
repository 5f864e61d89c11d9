using System.Text.Json.Nodes;

namespace Keelson.NodeAgent.Context;

/// <summary>The resources of a pod's containers as JSON, for the event that ends a resize.</summary>
internal static class ResizeText
{
    public static string Of(PodSpec spec) =>
        Join(("initContainers", Of(spec.InitContainers)), ("containers", Of(spec.Containers))).ToJsonString();

    private static JsonArray? Of(List<Container>? containers) => containers is not { Count: > 0 } ? null : new(
    [
        .. containers.Select(static container => Join(
            ("name", container.Name),
            ("resources", Join(
                ("limits", Of(container.Resources.Limits)), ("requests", Of(container.Resources.Requests)))))),
    ]);

    private static JsonObject? Of(Dictionary<string, Quantity>? amounts) => amounts is not { Count: > 0 } ? null : Join(
    [
        .. amounts.OrderBy(static pair => pair.Key, StringComparer.Ordinal)
            .Select(static pair => (pair.Key, (JsonNode?)pair.Value.ToString())),
    ]);

    private static JsonObject Join(params (string Name, JsonNode? Value)[] fields) => new(
        fields.Where(static entry => entry.Value is not null)
            .Select(static entry => KeyValuePair.Create(entry.Name, entry.Value)));
}
