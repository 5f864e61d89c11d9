using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.PodGarbage;

/// <summary>
/// Removes pods that nobody else will: those of nodes that are gone, those deleted before they had a node, and the
/// oldest of very many that have ended (kubernetes, pkg/controller/podgc/gc_controller.go).
/// </summary>
internal static class PodGarbagePlan
{
    /// <summary>How many ended pods may stay for people to look at.</summary>
    public const int EndedMax = 12_500;

    /// <summary>A node that is registered again in this time keeps its pods.</summary>
    public static readonly TimeSpan NodeAbsenceMax = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    /// <param name="nodes">The nodes of the pods, by name.</param>
    /// <param name="missingSince">When nodes that pods name, and that do not exist, were first missed.</param>
    public static Plan Of(
        IReadOnlyList<Pod> pods,
        IReadOnlyDictionary<string, Node> nodes,
        IReadOnlyDictionary<string, TimeSpan> missingSince,
        Moment now)
    {
        Pod[] open = [.. pods.Where(static pod => !IsOnlyHeld(pod))];
        IEnumerable<Pod> orphans = open.Where(pod =>
            missingSince.TryGetValue(pod.Spec.NodeName, out TimeSpan since) && now.Elapsed - since >= NodeAbsenceMax);
        return new Plan
        {
            Writes =
            [
                .. open.Where(pod => IsStuck(pod, nodes)).SelectMany(static pod => Remove(pod, PodPatches.Failed(pod))),
                .. Surplus(pods).Select(Delete),
                .. orphans.SelectMany(pod => RemoveOrphan(pod, now)),
            ],
            RequeueAfter = Interval,
        };
    }

    /// <summary>All that can be done here is done: the pod goes with its last finalizer.</summary>
    private static bool IsOnlyHeld(Pod pod) => PodStates.HasEnded(pod)
        && pod.Metadata is { DeletionTimestamp: not null, DeletionGracePeriodSeconds: 0, Finalizers.Count: > 0 };

    /// <summary>No node will confirm that the pod has ended.</summary>
    private static bool IsStuck(Pod pod, IReadOnlyDictionary<string, Node> nodes) =>
        pod.Metadata.DeletionTimestamp is not null
        && (pod.Spec.NodeName.Length == 0
            || (nodes.GetValueOrDefault(pod.Spec.NodeName) is { } node && IsOutOfService(node)));

    private static bool IsOutOfService(Node node) => NodeStates.IsOutOfService(node) && !NodeStates.IsReady(node);

    private static IEnumerable<Pod> Surplus(IReadOnlyList<Pod> pods)
    {
        Pod[] ended = [.. pods.Where(static pod => PodStates.HasEnded(pod) && pod.Metadata.DeletionTimestamp is null)];
        return ended.Length <= EndedMax ? [] : ended
            .OrderByDescending(static pod => pod.Status.Reason == "Evicted")
            .ThenBy(static pod => pod.Metadata.CreationTimestamp)
            .Take(ended.Length - EndedMax);
    }

    private static IEnumerable<Write> RemoveOrphan(Pod pod, DateTimeOffset now) =>
    [
        new Write.ConfirmAbsence(new Node { Metadata = new ObjectMeta { Name = pod.Spec.NodeName } })
        {
            Group = pod.Metadata.Uid,
        },
        .. Remove(pod, PodPatches.Disrupted(pod, "DeletionByPodGC", "PodGC: node no longer exists", now, "Failed")),
    ];

    /// <summary>A finalizer may keep the pod, and its owner then has to see that it has ended.</summary>
    private static IEnumerable<Write> Remove(Pod pod, Write.Patch ending) =>
        PodStates.HasEnded(pod) ? [Delete(pod)] : [ending.Apart(), Delete(pod)];

    /// <summary>One plan is for all pods, so one that a webhook protects must not hold up the others.</summary>
    private static Write Delete(Pod pod) => new Write.Delete(pod) { GracePeriodSeconds = 0 }.Apart();
}
