using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>Pods by domain: the counts of its nodes, added up. Valid while the pods stay where they are.</summary>
/// <param name="counted">Null if the pods of all nodes count.</param>
internal sealed class DomainCounts(ClusterState cluster, PodTally tally, Topology topology, SpreadNodes? counted = null)
{
    /// <summary>By domain; by node if each node is a domain, because then there is nothing to add up.</summary>
    private readonly Dictionary<int, int> _counts =
        topology.IsPerNode ? tally.ByNode : cluster.SumsOf(tally, topology, counted);

    public bool IsEmpty => topology.IsPerNode ? !_counts.Keys.Any(Includes) : _counts.Count == 0;

    public bool HasLabel(int node) => topology.DomainOf[node] != Topology.None;

    /// <summary>The pods in a node's domain; 0 if it is in none.</summary>
    public int Around(int node) => topology.IsPerNode
        ? _counts.TryGetValue(node, out int own) && Includes(node) ? own : 0
        : _counts.TryGetValue(topology.DomainOf[node], out int sum) ? sum : 0;

    /// <summary>The pods in the emptiest domain that has an included node; 0 if there are too few of those.</summary>
    public int Min(NodeTable nodes, int domainsMin)
    {
        if (!topology.IsPerNode && _counts.Count == topology.Count)
        {
            return _counts.Count < domainsMin ? 0 : _counts.Values.Min();
        }

        (int min, int included) = (int.MaxValue, 0);
        for (int node = 0; node < nodes.Length && min > 0; node++)
        {
            if (Includes(node))
            {
                (min, included) = (Math.Min(min, Around(node)), included + 1);
            }
        }

        // Unless the minimum is 0 anyway, every included domain has a count.
        return (topology.IsPerNode ? included : _counts.Count) < Math.Max(1, domainsMin) ? 0 : min;
    }

    private bool Includes(int node) => HasLabel(node) && counted?.Include(node) != false;
}
