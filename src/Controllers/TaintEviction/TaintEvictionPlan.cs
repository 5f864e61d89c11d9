using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.TaintEviction;

/// <summary>
/// Deletes the pods of a node that do not tolerate its taints, or no longer (kubernetes,
/// pkg/controller/tainteviction/taint_eviction.go).
/// </summary>
internal static class TaintEvictionPlan
{
    private const string Reason = "TaintManagerEviction";

    /// <param name="node">Only the node's taints with the effect NoExecute count.</param>
    /// <param name="pods">On the node.</param>
    /// <param name="before">The countdowns of the last plan.</param>
    /// <remarks>
    /// The date in a taint does not count. After a start of the controller, as after a night in which everything was
    /// off, nodes have the full time to come back.
    /// </remarks>
    public static (Plan Plan, IReadOnlyList<EvictionCountdown> Countdowns) Of(
        Node node, IReadOnlyList<Pod> pods, IReadOnlyList<EvictionCountdown> before, Moment now)
    {
        Taint[] taints = [.. (node.Spec.Taints ?? []).Where(static taint => taint.Effect == "NoExecute")];
        var starts =
            before.ToDictionary(static countdown => countdown.Pod.Metadata.Uid, static countdown => countdown.Start);
        EvictionCountdown[] running =
        [
            .. from pod in pods
               let length = LengthOf(pod, taints)
               where length is not null
               select new EvictionCountdown(pod, starts.GetValueOrDefault(pod.Metadata.Uid, now.Elapsed), length.Value),
        ];
        IEnumerable<EvictionCountdown> cancelled = before.Where(countdown => countdown.End > now.Elapsed)
            .ExceptBy(running.Select(static countdown => countdown.Pod.Metadata.Uid), static countdown =>
                countdown.Pod.Metadata.Uid);
        var plan = new Plan
        {
            Writes =
            [
                .. running.Where(
                    countdown => countdown.End <= now.Elapsed && countdown.Pod.Metadata.DeletionTimestamp is null)
                    .SelectMany(countdown => Evict(countdown.Pod, now)),
            ],
            Events =
            [
                .. cancelled.Select(static countdown =>
                    PlannedEvent.Normal(
                        countdown.Pod, Reason, $"Cancelling deletion of Pod {ObjectKey.Of(countdown.Pod)}")),
            ],
            RequeueAfter = running.Where(countdown => countdown.End > now.Elapsed)
                .Min(countdown => (TimeSpan?)(countdown.End - now.Elapsed)),
        };
        return (plan, running);
    }

    /// <summary>For each taint the first toleration that fits counts. Null if the pod may stay for ever.</summary>
    private static TimeSpan? LengthOf(Pod pod, Taint[] taints) => taints.Min(taint =>
        pod.Spec.Tolerations?.Find(toleration => Tolerations.Tolerates(toleration, taint)) switch
        {
            null => TimeSpan.Zero,
            { TolerationSeconds: { } seconds } => Seconds.ToTimeSpan(Math.Max(0, seconds)),
            _ => (TimeSpan?)null,
        });

    /// <summary>A pod that a webhook protects must not hold up the others of its node.</summary>
    private static IEnumerable<Write> Evict(Pod pod, DateTimeOffset now) =>
    [
        PodPatches.Disrupted(
            pod, "DeletionByTaintManager", "Taint manager: deleting due to NoExecute taint", now).Apart(),
        new Write.Delete(pod)
        {
            Done = PlannedEvent.Normal(pod, Reason, $"Marking for deletion Pod {ObjectKey.Of(pod)}"),
        }.Apart(),
    ];
}
