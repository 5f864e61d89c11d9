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

    /// <summary>At least the nodes of the domains that have pods.</summary>
    public NodeSubset FindNodes() =>
        topology.IsPerNode ? new(_counts.Keys.ToArray()) : topology.InDomains(_counts.Keys);

    /// <summary>The pods in the emptiest domain that has an included node; 0 if there are too few of those.</summary>
    public int Min(int domainsMin)
    {
        if (_counts.Count == 0)
        {
            return 0;
        }

        // If every domain has pods that count, no node has to be read.
        int domains = counted is null || (!topology.IsPerNode && _counts.Count == topology.Count)
            ? topology.Count
            : cluster.CountDomains(topology, counted);
        if (domains < Math.Max(1, domainsMin) || _counts.Count < domains)
        {
            return 0;
        }

        int[] occupied = [.. topology.IsPerNode ? _counts.Keys.Where(Includes).Select(Around) : _counts.Values];
        return occupied.Length < domains ? 0 : occupied.Min();
    }

    private bool Includes(int node) => HasLabel(node) && counted?.Include(node) != false;
}
