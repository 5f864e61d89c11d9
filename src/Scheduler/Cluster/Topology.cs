namespace Keelson.Scheduler.Cluster;

/// <summary>Divides the nodes by the value of a label: into zones, for example. Each part is a domain.</summary>
internal sealed class Topology(string key)
{
    public const int None = -1;

    private readonly Dictionary<string, int> _domains = new(StringComparer.Ordinal);
    private readonly List<(string Value, int Nodes)> _sizes = [];
    private readonly Stack<int> _free = [];
    private int[] _domainOf = [];
    private int _labelled;
    private long _version;

    /// <summary>The node label.</summary>
    public string Key { get; } = key;

    /// <summary>The domain of each node; <see cref="None"/> without the label.</summary>
    public int[] DomainOf => _domainOf;

    /// <summary>The number of domains that have a node.</summary>
    public int Count => _domains.Count;

    /// <summary>No two nodes share a domain, as with host names.</summary>
    public bool IsPerNode => _labelled == Count;

    public void Refresh(NodeTable nodes)
    {
        int known = _domainOf.Length;
        Array.Resize(ref _domainOf, nodes.Objects.Length);
        _domainOf.AsSpan(known).Fill(None);
        foreach (int node in nodes.RuleChanges.After(_version))
        {
            Resize(_domainOf[node], -1);
            _domainOf[node] = Find(nodes.Objects[node]);
            Resize(_domainOf[node], 1);
        }

        _version = nodes.RuleChanges.Version;
    }

    private void Resize(int domain, int change)
    {
        if (domain == None)
        {
            return;
        }

        (string value, int nodes) = _sizes[domain];
        _sizes[domain] = (value, nodes + change);
        _labelled += change;
        if (nodes + change == 0)
        {
            _domains.Remove(value);
            _free.Push(domain);
        }
    }

    private int Find(Node? node)
    {
        if (node?.Metadata.Labels?.GetValueOrDefault(Key) is not { } value)
        {
            return None;
        }

        if (!_domains.TryGetValue(value, out int domain))
        {
            if (!_free.TryPop(out domain))
            {
                domain = _sizes.Count;
                _sizes.Add(default);
            }

            (_domains[value], _sizes[domain]) = (domain, (value, 0));
        }

        return domain;
    }
}
