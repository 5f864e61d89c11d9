using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.ReplicaSets;

/// <summary>Counts pods (kubernetes, pkg/controller/replicaset/replica_set_utils.go).</summary>
internal static class ReplicaCounts
{
    private const string Failure = "ReplicaFailure";

    /// <summary>A status without a failure condition, for a plan that found nothing left to do.</summary>
    /// <param name="owner">The set that gets the status.</param>
    public static ReplicaSetStatus Of(ReplicaOwner owner, IReadOnlyCollection<Pod> pods, Moment now) => new()
    {
        Replicas = pods.Count,
        FullyLabeledReplicas = pods.Count(pod => HasLabels(pod, owner.Template.Metadata.Labels)),
        ReadyReplicas = pods.Count(PodStates.IsReady),
        AvailableReplicas = pods.Count(
            pod => PodStates.UntilAvailable(pod, owner.MinReadySeconds, now) == TimeSpan.Zero),
        ObservedGeneration = owner.Object.Metadata.Generation,
        Conditions = owner.Status.Conditions?.FindAll(static condition => condition.Type != Failure),
    };

    /// <summary>
    /// A status that says why there are too few or too many pods. An earlier reason is kept, or every retry would cause
    /// a write.
    /// </summary>
    /// <param name="owner">The set that gets the status.</param>
    public static ReplicaSetStatus WithFailure(
        ReplicaOwner owner, IReadOnlyCollection<Pod> pods, ApiException refusal, Moment now)
    {
        ReplicaSetStatus status = Of(owner, pods, now);
        ReplicaSetCondition failure = owner.Status.Conditions?.Find(static condition => condition.Type == Failure)
            ?? new ReplicaSetCondition
            {
                Type = Failure,
                Status = "True",
                Reason = pods.Count < owner.Replicas ? "FailedCreate" : "FailedDelete",
                Message = refusal.Message,
                LastTransitionTime = now,
            };
        status.Conditions = [.. status.Conditions ?? [], failure];
        return status;
    }

    private static bool HasLabels(Pod pod, Dictionary<string, string>? labels) =>
        labels is null || labels.All(label => pod.Metadata.Labels?.GetValueOrDefault(label.Key) == label.Value);
}
