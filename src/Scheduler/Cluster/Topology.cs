namespace Keelson.Scheduler.Cluster;

/// <summary>Divides the nodes by the value of a label: into zones, for example. Each part is a domain.</summary>
internal sealed class Topology(string key)
{
    public const int None = -1;

    private readonly Dictionary<string, int> _domains = new(StringComparer.Ordinal);
    private readonly List<(string Value, List<int> Nodes)> _members = [];
    private readonly Stack<int> _free = [];
    private readonly SlotSet _labelled = new();
    private int[] _domainOf = [];

    /// <summary>Where each node is among those of its domain.</summary>
    private int[] _positionOf = [];

    private long _version;

    /// <summary>The node label.</summary>
    public string Key { get; } = key;

    /// <summary>The domain of each node; <see cref="None"/> without the label.</summary>
    public int[] DomainOf => _domainOf;

    /// <summary>The number of domains that have a node.</summary>
    public int Count => _domains.Count;

    /// <summary>No two nodes share a domain, as with host names.</summary>
    public bool IsPerNode => _labelled.Slots.Count == Count;

    public NodeSubset InDomains(IEnumerable<int> domains) => new(domains.Select(domain => _members[domain].Nodes));

    public NodeSubset WithValues(IEnumerable<string> values) =>
        InDomains(values.Where(_domains.ContainsKey).Select(value => _domains[value]));

    public NodeSubset WithAnyValue() => new(_labelled.Slots);

    public void Refresh(NodeTable nodes)
    {
        int known = _domainOf.Length;
        Array.Resize(ref _domainOf, nodes.Objects.Length);
        Array.Resize(ref _positionOf, nodes.Objects.Length);
        _domainOf.AsSpan(known).Fill(None);
        foreach (int node in nodes.RuleChanges.After(_version))
        {
            Leave(node);
            string? value = nodes.Objects[node]?.Metadata.Labels?.GetValueOrDefault(Key);
            _labelled.Set(node, value is not null);
            if (value is not null)
            {
                Enter(node, DomainFor(value));
            }
        }

        _version = nodes.RuleChanges.Version;
    }

    private void Enter(int node, int domain)
    {
        (_domainOf[node], _positionOf[node]) = (domain, _members[domain].Nodes.Count);
        _members[domain].Nodes.Add(node);
    }

    private void Leave(int node)
    {
        int domain = _domainOf[node];
        if (domain == None)
        {
            return;
        }

        (string value, List<int> nodes) = _members[domain];
        int last = nodes[^1];
        (nodes[_positionOf[node]], _positionOf[last], _domainOf[node]) = (last, _positionOf[node], None);
        nodes.RemoveAt(nodes.Count - 1);
        if (nodes.Count == 0)
        {
            _domains.Remove(value);
            _free.Push(domain);
        }
    }

    private int DomainFor(string value)
    {
        if (!_domains.TryGetValue(value, out int domain))
        {
            if (!_free.TryPop(out domain))
            {
                domain = _members.Count;
                _members.Add(default);
            }

            (_domains[value], _members[domain]) = (domain, (value, []));
        }

        return domain;
    }
}
