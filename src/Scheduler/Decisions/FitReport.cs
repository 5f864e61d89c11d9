using Keelson.Scheduler.Cluster;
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

    public static string Write(NodeTable nodes, NodeFilter[] filters)
    {
        if (nodes.Count == 0)
        {
            return NoNodes;
        }

        Dictionary<string, int> counts = new(StringComparer.Ordinal);
        for (int node = 0; node < nodes.Length; node++)
        {
            if (nodes.Objects[node] is null)
            {
                continue;
            }

            // The first rule that refuses the node counts.
            foreach (string reason in filters.First(filter => !filter.Admits(node)).Explain(node))
            {
                counts[reason] = counts.GetValueOrDefault(reason) + 1;
            }
        }

        return Write(nodes.Count, counts);
    }

    /// <summary>For a pod that is rejected before any node is checked. The suffix is upstream's too.</summary>
    public static string Write(int nodes, string exclusion) =>
        nodes == 0 ? NoNodes : $"0/{nodes} nodes are available: {exclusion}. not found";

    public static string Write(int nodes, IReadOnlyDictionary<string, int> reasons)
    {
        IEnumerable<string> texts =
            reasons.Select(static reason => $"{reason.Value} {reason.Key}").Order(StringComparer.Ordinal);
        return $"0/{nodes} nodes are available: {string.Join(", ", texts)}.";
    }
}
