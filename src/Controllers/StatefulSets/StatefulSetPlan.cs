using Keelson.Controllers.History;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.StatefulSets;

/// <summary>Keeps the numbered pods of a StatefulSet, each with its own name and volume claims.</summary>
internal static class StatefulSetPlan
{
    public static RevisionOwner OwnerOf(StatefulSet set) => new(
        set, set.Spec.Selector!, set.Spec.Template, "controller.kubernetes.io/hash", set.Status.CollisionCount ?? 0);

    /// <param name="candidates">At least its pods, and the orphans that it selects.</param>
    /// <param name="findClaim">Any volume claim in its namespace, by name.</param>
    public static Plan Of(
        StatefulSet set,
        ControllerRevisions history,
        IEnumerable<Pod> candidates,
        Func<string, PersistentVolumeClaim?> findClaim,
        Moment now)
    {
        var own = ControllerRefManager<Pod>.Of(
            set, LabelSelectors.Read(set.Spec.Selector!), candidates.Where(pod => Ordinals.In(set, pod) >= 0));
        ControllerRevision current =
            history.Older.FirstOrDefault(old => old.Metadata.Name == set.Status.CurrentRevision) ?? history.Latest;
        StatefulSetStatus status = StatusOf(set, history, current.Metadata.Name, own.Kept, now);
        IEnumerable<Write> statusWrites = status.DeepEquals(set.Status)
            ? []
            : [new Write.UpdateStatus(new StatefulSet { Metadata = set.Metadata, Spec = set.Spec, Status = status })];
        if (set.Metadata.DeletionTimestamp is not null)
        {
            return new Plan { Writes = [.. statusWrites] };
        }

        // Pods below the partition keep their revision; without a partition, so do those not yet updated.
        long firstUpdated = Ordinals.Of(set).Start + (set.Spec.UpdateStrategy.Type == "OnDelete"
            ? 0
            : set.Spec.UpdateStrategy.RollingUpdate?.Partition ?? status.CurrentReplicas);
        Plan work = new StatefulWork(
            set, own.Kept.ToDictionary(pod => Ordinals.In(set, pod)), new StatefulClaims(set, findClaim), now).ToPlan(
            history.Latest.Metadata.Name,
            ordinal => ordinal < firstUpdated && RevisionData.TemplateOf(current) is { } template
                ? StatefulPods.Of(set, ordinal, current.Metadata.Name, template)
                : StatefulPods.Of(set, ordinal, history.Latest.Metadata.Name, set.Spec.Template));
        // The status comes before the pods, so that it is written even if they are refused. An adoption would make an
        // update of the pod conflict, so it gets its own plan.
        return work with
        {
            Writes =
            [
                .. history.Writes, .. statusWrites, .. own.Writes.Count > 0 ? own.Writes : work.Writes,
                .. Prune(set, history, status.CurrentRevision, own.Kept),
            ],
            RequeueAfter = own.Kept.Select(pod => PodStates.UntilAvailable(pod, set.Spec.MinReadySeconds, now))
                .Where(static left => left > TimeSpan.Zero).Min(),
        };
    }

    private static StatefulSetStatus StatusOf(
        StatefulSet set, ControllerRevisions history, string current, IReadOnlyList<Pod> pods, Moment now)
    {
        string latest = history.Latest.Metadata.Name;
        Pod[] ready = [.. pods.Where(static pod => pod.Status.Phase == "Running" && PodStates.IsReady(pod))];
        ILookup<string, Pod> staying =
            pods.Where(static pod => pod.Metadata.DeletionTimestamp is null).ToLookup(ControllerRevisions.LabelOf);
        int updated = staying[latest].Count();
        bool isComplete = set.Spec.UpdateStrategy.Type == "RollingUpdate"
            && pods.Count == set.Spec.Replicas && updated == pods.Count && ready.Length == pods.Count;
        return new StatefulSetStatus
        {
            ObservedGeneration = set.Metadata.Generation,
            Replicas = pods.Count,
            ReadyReplicas = ready.Length,
            AvailableReplicas =
                ready.Count(pod => PodStates.UntilAvailable(pod, set.Spec.MinReadySeconds, now) == TimeSpan.Zero),
            CurrentReplicas = isComplete ? updated : staying[current].Count(),
            CurrentRevision = isComplete ? latest : current,
            UpdatedReplicas = updated,
            UpdateRevision = latest,
            CollisionCount = history.Collisions,
            Conditions = set.Status.Conditions,
        };
    }

    /// <summary>Revisions that are in use do not count towards the limit. A negative one keeps all.</summary>
    private static IEnumerable<Write> Prune(
        StatefulSet set, ControllerRevisions history, string current, IReadOnlyList<Pod> pods)
    {
        HashSet<string> used = [current, .. pods.Select(ControllerRevisions.LabelOf)];
        return set.Spec.RevisionHistoryLimit is >= 0 and int limit
            ? history.Older.Where(old => !used.Contains(old.Metadata.Name)).SkipLast(limit)
                .Select(static old => new Write.Delete(old))
            : [];
    }
}
