namespace Keelson.Network.Services;

/// <summary>Where a node sends the connections to one destination.</summary>
/// <param name="Destination">What clients connect to.</param>
/// <param name="Kind">Why it is forwarded.</param>
/// <param name="Owner">The service or the pod: "default/web".</param>
internal sealed record Forwarding(Destination Destination, DestinationKind Kind, string Owner)
{
    /// <summary>One backend is chosen at random.</summary>
    public required IReadOnlyList<ServiceBackend> Backends { get; init; }

    /// <summary>
    /// The backends for clients other than this node and its pods; they see the client's address. Null if such clients
    /// also get <see cref="Backends"/>, masqueraded as the node.
    /// </summary>
    public IReadOnlyList<ServiceBackend>? ForOutside { get; init; }

    /// <summary>
    /// Other nodes could serve. A client without a backend here is then dropped rather than rejected, so that it tries
    /// again and its load balancer may choose another node.
    /// </summary>
    public bool IsServedElsewhere { get; init; }

    /// <summary>
    /// The endpoints that keep their UDP flows even if they get no new ones, so that a terminating pod can drain
    /// (kubernetes, pkg/proxy/conntrack/cleanup.go). Empty for other protocols.
    /// </summary>
    public IReadOnlyList<IPEndPoint> Serving { get; init; } = [];

    /// <summary>The only clients that are let in; null for all.</summary>
    public IReadOnlyList<IPNetwork>? Sources { get; init; }

    /// <summary>How long a client keeps its backend after its last connection; 0 for not at all.</summary>
    public int AffinitySeconds { get; init; }
}
