using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Decisions;

/// <summary>Pods that would be deleted to make room on a node.</summary>
internal sealed record PreemptionPlan(int Node, IReadOnlyList<PodRow> Victims)
{
    /// <summary>
    /// The order of preference: fewest violated disruption budgets, lowest priority of the most important victim,
    /// lowest sum of priorities, fewest victims, latest start of the most important ones (scheduler,
    /// framework/preemption: pickOneNodeForPreemption).
    /// </summary>
    public static IComparer<PreemptionPlan> ByCost { get; } = Comparer<PreemptionPlan>.Create(static (left, right) =>
        left.Cost.CompareTo(right.Cost));

    /// <summary>Victims that a disruption budget protects.</summary>
    public required int Violations { get; init; }

    private (int, int, long, int, long) Cost => (
        Violations,
        Victims.Max(static pod => pod.Priority),
        // Upstream adds 2^31 to each, so that many pods weigh more than few even where priorities are negative.
        Victims.Sum(static pod => pod.Priority + (long)int.MaxValue + 1),
        Victims.Count,
        -EarliestStart().UtcTicks);

    private DateTimeOffset EarliestStart()
    {
        int highest = Victims.Max(static pod => pod.Priority);
        return Victims.Where(pod => pod.Priority == highest)
            .Min(static pod => pod.Pod.Status.StartTime ?? DateTimeOffset.MaxValue);
    }
}
