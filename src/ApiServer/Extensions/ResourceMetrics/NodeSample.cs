using System.Text.Json;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.MetricsV1beta1;

namespace Keelson.ApiServer.Extensions.ResourceMetrics;

/// <summary>What a node said of itself and its containers.</summary>
/// <param name="Time">When the API server got it.</param>
/// <param name="Window">Over which time, at most, the processors were measured.</param>
/// <param name="Node">Null if the node has not measured itself.</param>
/// <param name="Pods">By uid.</param>
internal sealed record NodeSample(
    DateTimeOffset Time,
    TimeSpan Window,
    Dictionary<string, Quantity>? Node,
    Dictionary<string, List<ContainerMetrics>> Pods)
{
    /// <summary>Reads the page /stats/summary (k8s.io/kubelet, pkg/apis/stats/v1alpha1/types.go).</summary>
    /// <exception cref="JsonException">It is no JSON.</exception>
    public static NodeSample Parse(ReadOnlyMemory<byte> summary, DateTimeOffset time, TimeSpan window)
    {
        using var document = JsonDocument.Parse(summary);
        JsonElement root = document.RootElement;
        Dictionary<string, List<ContainerMetrics>> pods = [];
        foreach (JsonElement pod in ElementsOf(Find(root, "pods")))
        {
            List<ContainerMetrics> containers =
            [
                .. ElementsOf(Find(pod, "containers")).Select(static container =>
                    new ContainerMetrics { Name = TextOf(Find(container, "name")), Usage = UsageOf(container) }),
            ];
            // Skip a partly measured pod: an autoscaler would take it for the whole.
            if (containers.Count > 0 && containers.TrueForAll(static metrics => metrics.Usage is not null))
            {
                pods[TextOf(Find(Find(pod, "podRef"), "uid"))] = containers;
            }
        }

        return new NodeSample(time, window, UsageOf(Find(root, "node")), pods);
    }

    /// <summary>Null if the node did not report the object.</summary>
    public KubernetesObject? Describe(KubernetesObject measured)
    {
        ObjectMeta known = measured.Metadata;
        var metadata = new ObjectMeta
        {
            Name = known.Name,
            Namespace = known.Namespace,
            Labels = known.Labels,
            CreationTimestamp = Time,
        };
        var window = new Duration { Nanoseconds = (long)Window.TotalMilliseconds * 1_000_000 };
        if (measured is not Pod)
        {
            return Node is null
                ? null
                : new NodeMetrics { Metadata = metadata, Timestamp = Time, Window = window, Usage = Node };
        }

        // A node reports a static pod under a different uid than its mirror pod has.
        string uid = known.Annotations?.GetValueOrDefault(WellKnown.MirrorAnnotation) ?? known.Uid;
        return (Pods.GetValueOrDefault(known.Uid) ?? Pods.GetValueOrDefault(uid)) is { } containers
            ? new PodMetrics { Metadata = metadata, Timestamp = Time, Window = window, Containers = containers }
            : null;
    }

    private static Dictionary<string, Quantity>? UsageOf(JsonElement measured) =>
        NumberOf(Find(Find(measured, "cpu"), "usageNanoCores")) is { } cpu
        && NumberOf(Find(Find(measured, "memory"), "workingSetBytes")) is { } memory
            ? new() { ["cpu"] = Quantity.Parse($"{cpu}n"), ["memory"] = Quantity.Of(memory, QuantityFormat.BinarySI) }
            : null;

    private static JsonElement Find(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement one) ? one : default;

    private static JsonElement[] ElementsOf(JsonElement list) =>
        list.ValueKind == JsonValueKind.Array ? [.. list.EnumerateArray()] : [];

    private static string TextOf(JsonElement text) => text.ValueKind == JsonValueKind.String ? text.GetString()! : "";

    private static long? NumberOf(JsonElement number) =>
        number.ValueKind == JsonValueKind.Number && number.TryGetInt64(out long value) && value >= 0 ? value : null;
}
