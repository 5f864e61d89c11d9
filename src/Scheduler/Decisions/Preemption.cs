using Keelson.Objects.PolicyV1;
using Keelson.Objects.Selection;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;

namespace Keelson.Scheduler.Decisions;

/// <summary>
/// Makes room for a pod that fits nowhere, by removing pods of lower priority from one node (scheduler,
/// framework/preemption and plugins/defaultpreemption).
/// </summary>
internal sealed class Preemption(
    ClusterState cluster, IReadOnlyList<PodDisruptionBudget> budgets, NodeFilter[] volumes)
{
    /// <summary>At least this many nodes are tried, and at least a tenth of all.</summary>
    private const int CandidatesMin = 100;

    private const int CandidatesDivisor = 10;

    /// <summary>Why each node that was not chosen was ruled out.</summary>
    private readonly Dictionary<string, int> _reasons = new(StringComparer.Ordinal);

    /// <param name="filters">Prepared for the pod; no node passes them.</param>
    /// <param name="first">The node to begin with, so that not always the same ones are tried.</param>
    /// <returns>The node and the pods to delete; null if that would not help.</returns>
    public PreemptionPlan? Find(PodProfile pod, NodeFilter[] filters, int first)
    {
        NodeTable nodes = cluster.Nodes;
        int limit = Math.Max(CandidatesMin, nodes.Count / CandidatesDivisor);
        List<PreemptionPlan> plans = [];
        // The limit ends the search only once some plan breaks no budget.
        bool canKeepBudgets = false;
        for (int offset = 0; offset < nodes.Length && (plans.Count < limit || !canKeepBudgets); offset++)
        {
            int node = (first + offset) % nodes.Length;
            if (nodes.Objects[node] is null)
            {
                continue;
            }

            if (!IsResolvable(filters, node))
            {
                CountReason("Preemption is not helpful for scheduling");
            }
            else if (Try(pod, node) is { } plan)
            {
                plans.Add(plan);
                canKeepBudgets |= plan.Violations == 0;
            }
        }

        return plans.Order(PreemptionPlan.ByCost).FirstOrDefault();
    }

    /// <summary>Whether the pod would fit on the node if pods of lower priority left.</summary>
    public bool CanMakeRoom(PodProfile pod, NodeFilter[] filters, int node) =>
        IsResolvable(filters, node) && Try(pod, node) is not null;

    /// <summary>Whether removing pods may help. As in the message, the first rule that refuses counts.</summary>
    public bool IsResolvable(NodeFilter[] filters, int node) => cluster.Nodes.Objects[node] is not null
        && Array.Find(filters, filter => !filter.Admits(node))?.IsResolvable(node) != false;

    /// <summary>For the pod's message; after a search that found nothing.</summary>
    public string Explain() => $"preemption: {FitReport.Write(cluster.Nodes.Count, _reasons)}";

    private void CountReason(string reason) => _reasons[reason] = _reasons.GetValueOrDefault(reason) + 1;

    /// <summary>
    /// Removes all pods of lower priority, then puts back those that can stay, the important ones first.
    /// </summary>
    private PreemptionPlan? Try(PodProfile pod, int node)
    {
        List<PodRow> lower =
            cluster.Nodes.Pods[node].FindAll(other => other.Priority < pod.Needs.Priority);
        if (lower.Count == 0)
        {
            CountReason("No preemption victims found for incoming pod");
            return null;
        }

        lower.ForEach(other => cluster.RemovePod(other.Uid));
        List<PodRow> removed = [.. lower];
        try
        {
            if (FindFailedFilter(pod, node) is { } refusal)
            {
                refusal.Explain(node).ToList().ForEach(CountReason);
                return null;
            }

            HashSet<PodRow> violating = FindViolating(lower);
            foreach (PodRow other in lower.OrderBy(other => violating.Contains(other) ? 0 : 1).ThenBy(Importance))
            {
                cluster.Add(other);
                if (FindFailedFilter(pod, node) is null)
                {
                    removed.Remove(other);
                }
                else
                {
                    cluster.RemovePod(other.Uid);
                }
            }

            return new PreemptionPlan(node, [.. removed]) { Violations = removed.Count(violating.Contains) };
        }
        finally
        {
            removed.ForEach(cluster.Add);
        }
    }

    private NodeFilter? FindFailedFilter(PodProfile pod, int node) =>
        Array.Find(NodeFilters.For(pod, cluster, volumes), filter => !filter.Admits(node));

    /// <summary>Higher priority comes first, then the older pod.</summary>
    private static (int, DateTimeOffset) Importance(PodRow pod) =>
        (-pod.Priority, pod.Pod.Status.StartTime ?? DateTimeOffset.MaxValue);

    /// <summary>The pods whose eviction would violate a disruption budget.</summary>
    private HashSet<PodRow> FindViolating(List<PodRow> pods)
    {
        int[] allowed = [.. budgets.Select(static budget => budget.Status.DisruptionsAllowed)];
        HashSet<PodRow> violating = [];
        foreach (PodRow pod in pods.OrderBy(Importance))
        {
            for (int index = 0; index < allowed.Length; index++)
            {
                if (Protects(budgets[index], pod.Pod) && --allowed[index] < 0)
                {
                    violating.Add(pod);
                }
            }
        }

        return violating;
    }

    private static bool Protects(PodDisruptionBudget budget, Pod pod) =>
        budget.Metadata.Namespace == pod.Metadata.Namespace
        && budget.Status.DisruptedPods?.ContainsKey(pod.Metadata.Name) != true
        && LabelSelectors.Matches(budget.Spec.Selector, pod.Metadata.Labels);
}
