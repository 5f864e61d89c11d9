using System.Runtime.InteropServices;

namespace Keelson.Scheduler.Cluster;

/// <summary>A tally added up by domain. The next pod of a workload reads only the nodes that changed since.</summary>
/// <param name="counted">Null if all nodes count.</param>
internal sealed class DomainSums(PodTally tally, Topology topology, SpreadNodes? counted)
{
    private readonly Dictionary<int, (int Domain, int Pods)> _added = [];
    private readonly Dictionary<int, int> _sums = [];

    /// <summary>How many nodes have each number of pods.</summary>
    private readonly Dictionary<int, int> _nodesByPods = [];

    private long? _version;

    /// <summary>The nodes that count and have pods.</summary>
    public int OccupiedNodes => _added.Count;

    /// <summary>The pods on the emptiest of those.</summary>
    public int PodsPerNodeMin => _nodesByPods.Where(static entry => entry.Value > 0).Min(static entry => entry.Key);

    public bool IsOf(PodTally pods, Topology domains, SpreadNodes? nodes) =>
        tally == pods && topology == domains && (counted?.AreSame(nodes) ?? nodes is null);

    /// <summary>For the domains that have pods. Preemption moves pods while filters keep their sums.</summary>
    public Dictionary<int, int> Copy() => new(_sums);

    public DomainSums Refresh(ChangeOrder changes)
    {
        IEnumerable<int> nodes = _version is { } version && changes.Version - version <= tally.ByNode.Count
            ? changes.After(version)
            : [.. _added.Keys, .. tally.ByNode.Keys];
        foreach (int node in nodes)
        {
            Recount(node);
        }

        _version = changes.Version;
        return this;
    }

    private void Recount(int node)
    {
        if (_added.Remove(node, out var before))
        {
            _nodesByPods[before.Pods]--;
            if ((_sums[before.Domain] -= before.Pods) == 0)
            {
                _sums.Remove(before.Domain);
            }
        }

        int domain = topology.DomainOf[node];
        if (domain != Topology.None && tally.ByNode.TryGetValue(node, out int pods) && counted?.Include(node) != false)
        {
            _added[node] = (domain, pods);
            CollectionsMarshal.GetValueRefOrAddDefault(_sums, domain, out _) += pods;
            CollectionsMarshal.GetValueRefOrAddDefault(_nodesByPods, pods, out _)++;
        }
    }
}
