using Keelson.Objects.AutoscalingV2;

namespace Keelson.Controllers.Autoscalers;

/// <summary>The replica count that one metric proposes.</summary>
/// <param name="Replicas">Before any limit.</param>
/// <param name="Current">The metric's value, in the form of its target.</param>
/// <param name="Error">Why the metric proposes nothing; else null.</param>
internal sealed record ReplicaProposal(int Replicas, MetricValueStatus Current, string? Error = null)
{
    public static ReplicaProposal Failed(string why) => new(0, new MetricValueStatus(), why);

    /// <summary>Prefixes the error, if any, with where it happened.</summary>
    public ReplicaProposal Within(string what) => Error is null ? this : Failed($"{what}: {Error}");
}
