using Keelson.Objects.PolicyV1;
using Keelson.Objects.Selection;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Filters;

namespace Keelson.Scheduler.Decisions;

/// <summary>
/// Makes room for a pod that fits nowhere, by removing pods of lower priority from one node (scheduler,
/// framework/preemption and plugins/defaultpreemption).
/// </summary>
/// <param name="budgets">The disruption budgets of a namespace.</param>
internal sealed class Preemption(
    ClusterState cluster, Func<string, IReadOnlyList<PodDisruptionBudget>> budgets, NodeFilter[] own)
{
    /// <summary>The search ends at this many plans, as upstream's does in a cluster of up to 1,000 nodes.</summary>
    private const int PlansMax = 100;

    /// <summary>Why each node that was not chosen was ruled out.</summary>
    private ReasonCounts _reasons = new();

    /// <param name="filters">Prepared for the pod; no node passes them.</param>
    /// <param name="random">Chooses the node to begin with, so that not always the same ones are tried.</param>
    /// <returns>Nodes, each with the pods to delete; none if that would not help.</returns>
    public List<PreemptionPlan> Find(PodProfile pod, NodeFilter[] filters, NodeRefusals refusals, ulong random)
    {
        _reasons = refusals.CountPreemptionReasons();
        IReadOnlyList<int> nodes = refusals.PreemptionCandidates.Slots;
        int first = (int)(random % (ulong)Math.Max(1, nodes.Count));
        List<PreemptionPlan> plans = [];
        // The limit ends the search only once some plan breaks no budget.
        bool canKeepBudgets = false;
        for (int offset = 0; offset < nodes.Count && (plans.Count < PlansMax || !canKeepBudgets); offset++)
        {
            int node = nodes[(first + offset) % nodes.Count];
            if (!IsResolvable(filters, node))
            {
                _reasons.Add([FitReport.PreemptionNotHelpful]);
            }
            else if (Try(pod, node) is { } plan)
            {
                plans.Add(plan);
                canKeepBudgets |= plan.Violations == 0;
            }
        }

        return plans;
    }

    /// <summary>Whether the pod would fit on the node if pods of lower priority left.</summary>
    public bool CanMakeRoom(PodProfile pod, NodeFilter[] filters, int node) =>
        IsResolvable(filters, node) && Try(pod, node) is not null;

    /// <summary>Whether removing pods may help. As in the message, the first rule that refuses counts.</summary>
    public bool IsResolvable(NodeFilter[] filters, int node) => cluster.Nodes.Objects[node] is not null
        && NodeFilters.FindRefusing(filters, node)?.IsResolvable(node) != false;

    /// <summary>For the pod's message; after a search that found nothing.</summary>
    public string Explain() => $"preemption: {FitReport.Write(cluster.Nodes.Count, _reasons)}";

    /// <summary>
    /// Removes all pods of lower priority, then puts back those that can stay, the important ones first.
    /// </summary>
    private PreemptionPlan? Try(PodProfile pod, int node)
    {
        List<PodRow> lower =
            cluster.Nodes.Pods[node].FindAll(other => other.Priority < pod.Needs.Priority);
        if (lower.Count == 0)
        {
            _reasons.Add([FitReport.NoVictims]);
            return null;
        }

        lower.ForEach(other => cluster.RemovePod(other.Uid));
        List<PodRow> removed = [.. lower];
        try
        {
            if (FindFailedFilter(pod, node) is { } refusal)
            {
                _reasons.Add(refusal.Explain(node));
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

            // No victim is needed where only an extender refuses the pod.
            _reasons.Add(removed.Count == 0 ? [FitReport.NoVictims] : []);
            return removed.Count == 0 ? null
                : new PreemptionPlan(node, [.. removed]) { Violations = removed.Count(violating.Contains) };
        }
        finally
        {
            removed.ForEach(cluster.Add);
        }
    }

    private NodeFilter? FindFailedFilter(PodProfile pod, int node) =>
        NodeFilters.FindRefusing(NodeFilters.For(pod, cluster, own), node);

    /// <summary>Higher priority comes first, then the older pod.</summary>
    private static (int, DateTimeOffset) Importance(PodRow pod) =>
        (-pod.Priority, pod.Pod.Status.StartTime ?? DateTimeOffset.MaxValue);

    /// <summary>The pods whose eviction would violate a disruption budget.</summary>
    private HashSet<PodRow> FindViolating(List<PodRow> pods)
    {
        Dictionary<(string, string), int> evicted = [];
        HashSet<PodRow> violating = [];
        foreach (PodRow pod in pods.OrderBy(Importance))
        {
            string ns = pod.Pod.Metadata.Namespace;
            foreach (PodDisruptionBudget budget in budgets(ns).Where(budget => Protects(budget, pod.Pod)))
            {
                (string, string) key = (ns, budget.Metadata.Name);
                if ((evicted[key] = evicted.GetValueOrDefault(key) + 1) > budget.Status.DisruptionsAllowed)
                {
                    violating.Add(pod);
                }
            }
        }

        return violating;
    }

    private static bool Protects(PodDisruptionBudget budget, Pod pod) =>
        budget.Status.DisruptedPods?.ContainsKey(pod.Metadata.Name) != true
        && LabelSelectors.Matches(budget.Spec.Selector, pod.Metadata.Labels);
}
