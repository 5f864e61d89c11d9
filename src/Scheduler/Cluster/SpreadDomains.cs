using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Cluster;

/// <summary>The domains over which a rule spreads pods. The next pod reads only the nodes that changed since.</summary>
internal sealed class SpreadDomains(Topology topology, SpreadNodes counted)
{
    private readonly Dictionary<int, int> _domainOf = [];
    private readonly SetMap<int, int> _nodesOf = new();
    private long _version;

    public bool IsOf(Topology domains, SpreadNodes nodes) => topology == domains && counted.AreSame(nodes);

    public int Count(ChangeOrder ruleChanges)
    {
        foreach (int node in ruleChanges.After(_version))
        {
            if (_domainOf.Remove(node, out int before))
            {
                _nodesOf.Remove(before, node);
            }

            if (topology.DomainOf[node] is not Topology.None and int domain && counted.Include(node))
            {
                _domainOf[node] = domain;
                _nodesOf.Add(domain, node);
            }
        }

        _version = ruleChanges.Version;
        return _nodesOf.Keys.Count;
    }
}
