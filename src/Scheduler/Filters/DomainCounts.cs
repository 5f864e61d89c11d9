using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>Pods by domain: the counts of its nodes, added up. Valid while the pods stay where they are.</summary>
/// <param name="counted">Null if the pods of all nodes count.</param>
internal sealed class DomainCounts(ClusterState cluster, PodTally tally, Topology topology, SpreadNodes? counted = null)
{
    private readonly (PodTally Tally, Topology Topology, bool IsPerNode) _of = (tally, topology, topology.IsPerNode);
    private readonly SpreadNodes? _counted = counted;

    /// <summary>By domain; by node if each node is a domain, because then there is nothing to add up.</summary>
    private readonly Dictionary<int, int> _counts =
        topology.IsPerNode ? tally.ByNode : cluster.SumsOf(tally, topology, counted).Copy();

    /// <summary>The number of domains that have pods, up to a limit.</summary>
    public int CountOccupied(int limit) =>
        _of.IsPerNode ? _counts.Keys.Where(Includes).Take(limit).Count() : Math.Min(limit, _counts.Count);

    public bool HasLabel(int node) => _of.Topology.DomainOf[node] != Topology.None;

    /// <summary>The pods in a node's domain; 0 if it is in none.</summary>
    public int Around(int node) => CountAll(node) - (cluster.Nodes.Withheld.Count == 0 ? 0 : CountWithheld(node));

    /// <summary>Whether the node's domain has pods, but all are <see cref="NodeTable.Withheld"/>.</summary>
    public bool IsEmptied(int node) => CountAll(node) > 0 && Around(node) == 0;

    /// <summary>Whether both have the same count around each node that has not changed in between.</summary>
    public bool Continues(DomainCounts earlier) =>
        _of == earlier._of && (_counted?.AreSame(earlier._counted) ?? earlier._counted is null)
        && (_of.IsPerNode || (_counts.Count == earlier._counts.Count && _counts.All(earlier._counts.Contains)));

    /// <summary>At least the nodes of the domains that have pods.</summary>
    public NodeSubset FindNodes() => _of.IsPerNode ? new(_counts.Keys.ToArray()) : _of.Topology.InDomains(_counts.Keys);

    /// <summary>The pods in the emptiest domain that has an included node; 0 if there are too few of those.</summary>
    public int Min(int domainsMin)
    {
        if (_counts.Count == 0)
        {
            return 0;
        }

        // If every domain has pods that count, no node has to be read.
        int domains = _counted is null || (!_of.IsPerNode && _counts.Count == _of.Topology.Count)
            ? _of.Topology.Count
            : cluster.CountDomains(_of.Topology, _counted);
        if (domains < Math.Max(1, domainsMin) || _counts.Count < domains)
        {
            return 0;
        }

        if (!_of.IsPerNode)
        {
            return _counts.Values.Min();
        }

        DomainSums sums = cluster.SumsOf(_of.Tally, _of.Topology, _counted);
        return sums.OccupiedNodes < domains ? 0 : sums.PodsPerNodeMin;
    }

    private int CountAll(int node) => _of.IsPerNode
        ? _counts.TryGetValue(node, out int own) && Includes(node) ? own : 0
        : _counts.TryGetValue(_of.Topology.DomainOf[node], out int sum) ? sum : 0;

    private int CountWithheld(int node) => Includes(node) ? cluster.Nodes.Withheld.Count(Counts) : 0;

    private bool Counts(PodRow pod) => !_of.Tally.Skips(pod) && cluster.Counts.Has(_of.Tally, pod.Profile.Needs);

    private bool Includes(int node) => HasLabel(node) && _counted?.Include(node) != false;
}
