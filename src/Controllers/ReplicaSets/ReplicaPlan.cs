using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.ReplicaSets;

/// <summary>Keeps the number of pods that a ReplicaSet or a ReplicationController wants.</summary>
internal static class ReplicaPlan
{
    /// <summary>Limits one plan, so that one owner's pods do not hold up another's for long.</summary>
    private const int ChangesMax = 500;

    /// <param name="owner">Who wants the pods.</param>
    /// <param name="pods">At least its own, and the orphans that it selects.</param>
    /// <param name="related">Pods of the same Deployment, its own among them; they decide which pods go first.</param>
    public static Plan Of(
        ReplicaOwner owner, IEnumerable<Pod> pods, IEnumerable<Pod> related, Moment now)
    {
        ControllerRefManager<Pod> claims =
            ControllerRefManager<Pod>.Of(owner.Object, owner.Selector, pods.Where(PodStates.IsActive));
        int missing = owner.Object.Metadata.DeletionTimestamp is null ? owner.Replicas - claims.Kept.Count : 0;
        IEnumerable<Write> WriteStatus(ReplicaSetStatus status) => WriteIfChanged(owner, status, pods);
        return missing == 0
            ? new Plan
            {
                Writes = [.. claims.Writes, .. WriteStatus(ReplicaCounts.Of(owner, claims.Kept, now))],
                RequeueAfter = NextAvailability(owner, claims.Kept, now),
            }
            // The changes come back as events, and the status is written when they have.
            : new Plan
            {
                Writes = [.. claims.Writes, .. Change(owner, claims.Kept, related, now)],
                WhenRefused = refusal => new Plan
                {
                    Writes = [.. WriteStatus(ReplicaCounts.WithFailure(owner, claims.Kept, refusal, now))],
                },
            };
    }

    private static IEnumerable<Write> Change(
        ReplicaOwner owner, IReadOnlyCollection<Pod> pods, IEnumerable<Pod> related, Moment now) =>
        pods.Count < owner.Replicas
            ? Enumerable.Repeat(
                PodWrites.Create(owner.Object, PodsToCreate.Of(owner.Object, owner.Template)),
                Math.Min(owner.Replicas - pods.Count, ChangesMax))
            : DeletionOrder.Sort(pods, related, now).Take(Math.Min(pods.Count - owner.Replicas, ChangesMax))
                .Select(pod => PodWrites.Delete(owner.Object, pod));

    /// <summary>Kubernetes 1.34 drops the number of terminating pods, so its absence alone causes no write.</summary>
    private static IEnumerable<Write> WriteIfChanged(ReplicaOwner owner, ReplicaSetStatus status, IEnumerable<Pod> pods)
    {
        int terminating = pods.Count(pod => pod.Metadata.DeletionTimestamp is not null && !PodStates.HasEnded(pod)
            && OwnerReferences.ControllerOf(pod)?.Uid == owner.Object.Metadata.Uid);
        status.TerminatingReplicas = owner.Status.TerminatingReplicas is null ? null : terminating;
        bool isSame = status.DeepEquals(owner.Status);
        status.TerminatingReplicas = terminating;
        return isSame ? [] : [new Write.UpdateStatus(owner.WithStatus(status))];
    }

    /// <summary>No event fires when a pod has been ready for long enough, so a requeue has to be scheduled.</summary>
    private static TimeSpan? NextAvailability(ReplicaOwner owner, IEnumerable<Pod> pods, Moment now) =>
        pods.Select(pod => PodStates.UntilAvailable(pod, owner.MinReadySeconds, now))
            .Where(static left => left > TimeSpan.Zero).Min();
}
