using Keelson.Controllers.History;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.DaemonSets;

/// <summary>Keeps a pod of the latest template on every node that a DaemonSet selects.</summary>
internal static class DaemonSetPlan
{
    public static RevisionOwner OwnerOf(DaemonSet set) =>
        new(set, set.Spec.Selector!, set.Spec.Template, ControllerRevisions.PodLabel, set.Status.CollisionCount ?? 0);

    /// <param name="cluster">All nodes; at least its pods, and the orphans that it selects.</param>
    /// <param name="backoff">Learns of the failed pods that the plan deletes.</param>
    public static Plan Of(
        DaemonSet set,
        ControllerRevisions history,
        (IEnumerable<Node> Nodes, IEnumerable<Pod> Pods) cluster,
        FailureBackoff backoff,
        Moment now)
    {
        if (set.Metadata.DeletionTimestamp is not null)
        {
            return Plan.Nothing;
        }

        var claims = ControllerRefManager<Pod>.Of(set, LabelSelectors.Read(set.Spec.Selector!), cluster.Pods);
        var template = new DaemonPods(set, HashOf(history.Latest));
        List<DaemonNode> nodes = DaemonNode.AllOf(set, cluster.Nodes, claims.Kept);
        DaemonSetStatus status = StatusOf(set, template, nodes, now);
        status.CollisionCount = history.Collisions > 0 ? history.Collisions : set.Status.CollisionCount;
        Plan work = DaemonWork.Of(set, template, nodes, backoff, now);
        // The status comes before the pods, so that it is written even if they are refused.
        return work with
        {
            Writes =
            [
                .. history.Writes, .. claims.Writes, .. WriteStatus(set, status), .. work.Writes,
                .. Prune(set, history, claims.Kept),
            ],
            RequeueAfter = claims.Kept.Select(pod => PodStates.UntilAvailable(pod, set.Spec.MinReadySeconds, now))
                .Append(work.RequeueAfter).Where(static left => left > TimeSpan.Zero).Min(),
        };
    }

    private static DaemonSetStatus StatusOf(DaemonSet set, DaemonPods template, List<DaemonNode> nodes, Moment now)
    {
        int wanted = nodes.Count(static node => node.IsWanted);
        Pod[] pods = [.. nodes.Where(static node => node.IsWanted).SelectMany(static node => node.Pods.Take(1))];
        int available =
            pods.Count(pod => PodStates.UntilAvailable(pod, set.Spec.MinReadySeconds, now) == TimeSpan.Zero);
        return new DaemonSetStatus
        {
            ObservedGeneration = set.Metadata.Generation,
            DesiredNumberScheduled = wanted,
            CurrentNumberScheduled = pods.Length,
            NumberMisscheduled = nodes.Count - wanted,
            NumberReady = pods.Count(PodStates.IsReady),
            UpdatedNumberScheduled = pods.Count(template.IsUpdated),
            NumberAvailable = available,
            NumberUnavailable = wanted - available,
            Conditions = set.Status.Conditions,
        };
    }

    private static IEnumerable<Write> WriteStatus(DaemonSet set, DaemonSetStatus status) =>
        status.DeepEquals(set.Status)
            ? []
            : [new Write.UpdateStatus(new DaemonSet { Metadata = set.Metadata, Spec = set.Spec, Status = status })];

    /// <summary>Revisions that pods still have count towards the limit, but stay.</summary>
    private static IEnumerable<Write> Prune(DaemonSet set, ControllerRevisions history, IReadOnlyList<Pod> pods) =>
        history.Older
            .Where(old => !pods.Any(pod => ControllerRevisions.LabelOf(pod) == HashOf(old)))
            .Take(history.Older.Count - (set.Spec.RevisionHistoryLimit ?? int.MaxValue))
            .Select(static old => new Write.Delete(old));

    private static string HashOf(ControllerRevision revision) =>
        revision.Metadata.Labels?.GetValueOrDefault(ControllerRevisions.PodLabel) ?? revision.Metadata.Name;
}
