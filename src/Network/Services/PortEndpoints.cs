using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Services;

/// <summary>
/// The endpoints of one port of a service, and which a node uses (kubernetes, pkg/proxy/topology.go).
/// </summary>
internal sealed class PortEndpoints
{
    private readonly ProxyNode _node;
    private readonly List<Candidate> _ready;
    private readonly List<Candidate> _terminating;

    /// <param name="all">With their addresses.</param>
    /// <param name="node">The node that chooses.</param>
    public PortEndpoints(IEnumerable<(IPEndPoint Address, Endpoint Endpoint)> all, ProxyNode node)
    {
        _node = node;
        // While an endpoint moves between slices, two have it. A fixed order lets equal plans have equal rules.
        Candidate[] candidates =
        [
            .. all.Select(static entry => new Candidate(entry.Address, entry.Endpoint))
                .Where(endpoint => !IsBehindAnotherNat(endpoint))
                .OrderBy(static endpoint => endpoint.Address.ToString(), StringComparer.Ordinal)
                .ThenByDescending(static endpoint => endpoint.IsReady)
                .ThenByDescending(static endpoint => endpoint.IsTerminating)
                .DistinctBy(static endpoint => endpoint.Address),
        ];
        _ready = [.. candidates.Where(static endpoint => endpoint.IsReady)];
        _terminating = [.. candidates.Where(static endpoint => !endpoint.IsReady && endpoint.IsTerminating)];
    }

    public bool HasAny => _ready.Count + _terminating.Count > 0;

    /// <summary>All endpoints that still answer, whether they get new connections or not.</summary>
    public IEnumerable<IPEndPoint> Serving => _ready.Concat(_terminating).Select(static endpoint => endpoint.Address);

    public IEnumerable<IPAddress> ReadyOnNode =>
        _ready.Where(IsLocal).Select(static endpoint => endpoint.Address.Address);

    /// <summary>For the traffic policy Cluster.</summary>
    public IReadOnlyList<ServiceBackend> InCluster() => ToBackends(
        Hinted(static hints => hints.ForNodes?.Select(static node => node.Name), _node.Name)
        ?? Hinted(static hints => hints.ForZones?.Select(static zone => zone.Name), _node.Zone)
        ?? (_ready.Count > 0 ? _ready : _terminating));

    /// <summary>For the traffic policy Local.</summary>
    public IReadOnlyList<ServiceBackend> OnNode() =>
        ToBackends((_ready.Exists(IsLocal) ? _ready : _terminating).Where(IsLocal));

    private bool IsLocal(Candidate one) => one.Endpoint.NodeName == _node.Name;

    /// <summary>A packet for such a host-network pod would reach this machine or a neighbour instead.</summary>
    private bool IsBehindAnotherNat(Candidate one) => one.Endpoint.NodeName is { } node && !IsLocal(one)
        && (one.Address.Address.Equals(_node.SharedAddress) || _node.Misleading.Contains((node, one.Address.Address)));

    /// <summary>Null unless all ready endpoints have such hints, and some are for this node or zone.</summary>
    private List<Candidate>? Hinted(Func<EndpointHints, IEnumerable<string>?> hintsOf, string location)
    {
        IEnumerable<string> HintsOf(Candidate one) => (one.Endpoint.Hints is { } hints ? hintsOf(hints) : null) ?? [];

        return _ready.TrueForAll(endpoint => HintsOf(endpoint).Any())
            && _ready.FindAll(endpoint => HintsOf(endpoint).Contains(location)) is { Count: > 0 } hinted
            ? hinted
            : null;
    }

    private ServiceBackend[] ToBackends(IEnumerable<Candidate> chosen) =>
        [.. chosen.Select(endpoint =>
            new ServiceBackend(endpoint.Address, IsLocal(endpoint) || endpoint.Endpoint.NodeName is null))];

    private sealed record Candidate(IPEndPoint Address, Endpoint Endpoint)
    {
        public bool IsReady => Endpoint.Conditions.Ready ?? true;

        /// <summary>Terminating but still serving: used as a last resort.</summary>
        public bool IsTerminating =>
            (Endpoint.Conditions.Serving ?? true) && (Endpoint.Conditions.Terminating ?? false);
    }
}
