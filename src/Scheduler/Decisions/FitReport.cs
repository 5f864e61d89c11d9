using Keelson.Scheduler.Filters;

namespace Keelson.Scheduler.Decisions;

/// <summary>
/// Says why no node can run a pod, as in "0/3 nodes are available: 1 Insufficient cpu, 2 node(s) were unschedulable."
/// (scheduler, framework/types.go: FitError).
/// </summary>
internal static class FitReport
{
    public const string NoNodes = "no nodes available to schedule pods";

    /// <summary>
    /// The text that upstream's device plugin puts before every preemption message. Programs match whole messages.
    /// </summary>
    public const string NoDevices = "no new claims to deallocate,";

    public const string NotDeallocated = "still not schedulable,";
    public const string Deallocated = "deallocation of ResourceClaim completed";

    public const string PreemptionNotHelpful = "Preemption is not helpful for scheduling";

    public const string NoVictims = "No preemption victims found for incoming pod";

    /// <param name="filters">No node passes these filters.</param>
    public static string Write(int nodes, NodeRefusals refusals, NodeFilter[] filters)
    {
        ReasonCounts reasons = refusals.CountReasons();
        reasons.Add(refusals.WithRoom.Slots.SelectMany(filters.Explain));
        return nodes == 0 ? NoNodes : Write(nodes, reasons);
    }

    /// <summary>For a pod that is rejected before any node is checked. The suffix is upstream's too.</summary>
    public static string Write(int nodes, string exclusion) =>
        nodes == 0 ? NoNodes : $"0/{nodes} nodes are available: {exclusion}. not found";

    public static string Write(int nodes, ReasonCounts reasons) => $"0/{nodes} nodes are available: {reasons}.";
}
