using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.ReplicaSets;

/// <summary>
/// A ReplicaSet, or a ReplicationController seen as one: they have the same rules (kubernetes,
/// pkg/controller/replication/conversion.go).
/// </summary>
/// <param name="Replicas">How many pods there shall be.</param>
internal sealed record ReplicaOwner(KubernetesObject Object, int Replicas, PodTemplateSpec Template)
{
    public required IReadOnlyList<LabelRequirement> Selector { get; init; }

    public required int MinReadySeconds { get; init; }

    public required ReplicaSetStatus Status { get; init; }

    /// <summary>A copy of the object with another status.</summary>
    public required Func<ReplicaSetStatus, KubernetesObject> WithStatus { get; init; }

    public static ReplicaOwner Of(ReplicaSet value) => new(value, value.Spec.Replicas ?? 1, value.Spec.Template)
    {
        Selector = value.Spec.Selector is { } selector ? LabelSelectors.Read(selector) : Nothing,
        MinReadySeconds = value.Spec.MinReadySeconds,
        Status = value.Status,
        WithStatus = status =>
        {
            ReplicaSet copy = value.Clone();
            copy.Status = status;
            return copy;
        },
    };

    public static ReplicaOwner Of(ReplicationController value) =>
        new(value, value.Spec.Replicas ?? 1, value.Spec.Template ?? new PodTemplateSpec())
        {
            Selector = value.Spec.Selector is { Count: > 0 } labels
                ? LabelSelectors.Read(new LabelSelector { MatchLabels = labels })
                : Nothing,
            MinReadySeconds = value.Spec.MinReadySeconds,
            Status = ReplicationStatus.Read(value.Status),
            WithStatus = status =>
            {
                ReplicationController copy = value.Clone();
                copy.Status = ReplicationStatus.Write(status);
                return copy;
            },
        };

    /// <summary>A missing selector matches no pod.</summary>
    private static IReadOnlyList<LabelRequirement> Nothing { get; } = [new("", LabelOperator.In, [])];
}
