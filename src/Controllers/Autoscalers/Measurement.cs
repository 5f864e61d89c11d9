using Keelson.Objects.AutoscalingV1;

namespace Keelson.Controllers.Autoscalers;

/// <summary>What the API server said about the target of an autoscaler, and about its metrics.</summary>
/// <param name="Target">The target's identity; null if there is an error.</param>
/// <param name="Scale">Null if there is an error.</param>
/// <param name="Error">Why the scale could not be read.</param>
internal sealed record Measurement(KubernetesObject? Target, Scale? Scale, string Error = "")
{
    /// <summary>One reading for each metric of the spec; empty where they do not matter.</summary>
    public IReadOnlyList<MetricReading> Metrics { get; init; } = [];
}
