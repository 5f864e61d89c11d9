using System.Runtime.InteropServices;
using Keelson.Scheduler.Cluster;

namespace Keelson.Scheduler.Filters;

/// <summary>Pods by domain: the counts of its nodes, added up. Valid while the pods stay where they are.</summary>
internal sealed class DomainCounts
{
    private readonly Topology _topology;
    private readonly Func<int, bool>? _includes;

    /// <summary>By domain; by node if each node is a domain, because then there is nothing to add up.</summary>
    private readonly Dictionary<int, int> _counts;

    /// <param name="includes">Whether a node's pods count; null if all do.</param>
    public DomainCounts(PodTally tally, Topology topology, Func<int, bool>? includes = null)
    {
        (_topology, _includes) = (topology, includes);
        if (topology.IsPerNode)
        {
            _counts = tally.ByNode;
            return;
        }

        _counts = [];
        foreach ((int node, int count) in tally.ByNode)
        {
            if (Includes(node))
            {
                CollectionsMarshal.GetValueRefOrAddDefault(_counts, topology.DomainOf[node], out _) += count;
            }
        }
    }

    public bool IsEmpty => _topology.IsPerNode ? !_counts.Keys.Any(Includes) : _counts.Count == 0;

    public bool HasLabel(int node) => _topology.DomainOf[node] != Topology.None;

    /// <summary>The pods in a node's domain; 0 if it is in none.</summary>
    public int Around(int node) => _topology.IsPerNode
        ? _counts.TryGetValue(node, out int own) && Includes(node) ? own : 0
        : _counts.TryGetValue(_topology.DomainOf[node], out int sum) ? sum : 0;

    /// <summary>The pods in the emptiest domain that has an included node; 0 if there are too few of those.</summary>
    public int Min(NodeTable nodes, int domainsMin)
    {
        if (!_topology.IsPerNode && _counts.Count == _topology.Count)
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
        return (_topology.IsPerNode ? included : _counts.Count) < Math.Max(1, domainsMin) ? 0 : min;
    }

    private bool Includes(int node) => HasLabel(node) && (_includes is null || _includes(node));
}
