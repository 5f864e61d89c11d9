using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>Which nodes count when pods are spread by a rule.</summary>
/// <param name="results">For the pod to place.</param>
/// <param name="required">A node counts only if it has the labels of all of these.</param>
internal sealed class SpreadNodes(SpreadRule rule, NodeResults results, Topology[] required)
{
    private readonly NodeResults _results = results;
    private readonly Topology[] _required = required;

    private readonly NodeExclusion _honored = NodeExclusion.Missing
        | (rule.HonorsAffinity ? NodeExclusion.Selector : NodeExclusion.None)
        | (rule.HonorsTaints ? NodeExclusion.Taint : NodeExclusion.None);

    public static bool HasLabels(Topology[] topologies, int node)
    {
        foreach (Topology topology in topologies)
        {
            if (topology.DomainOf[node] == Topology.None)
            {
                return false;
            }
        }

        return true;
    }

    public bool Include(int node) => (_results[node].Exclusions & _honored) == 0 && HasLabels(_required, node);

    public bool AreSame(SpreadNodes? other) => _honored == other?._honored
        && _required.SequenceEqual(other._required) && _results.Needs.HasSameNodeRules(other._results.Needs);
}
