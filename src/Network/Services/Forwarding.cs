namespace Keelson.Network.Services;

/// <summary>Where a node sends the connections to one destination.</summary>
/// <param name="Destination">What clients connect to.</param>
/// <param name="Kind">Why it is forwarded.</param>
/// <param name="Owner">The service or the pod: "default/web".</param>
internal sealed record Forwarding(Destination Destination, DestinationKind Kind, string Owner)
{
    /// <summary>One of them is chosen by chance.</summary>
    public required IReadOnlyList<ServiceBackend> Backends { get; init; }

    /// <summary>
    /// Those for clients that are neither this node nor its pods, whose address they see. Null if such clients get
    /// <see cref="Backends"/> too, under the node's address.
    /// </summary>
    public IReadOnlyList<ServiceBackend>? ForOutside { get; init; }

    /// <summary>
    /// Other nodes could serve. A client without a backend here is then ignored and not refused, so that it tries again
    /// and its load balancer may choose another node.
    /// </summary>
    public bool IsServedElsewhere { get; init; }

    /// <summary>The only clients that are let in; null for all.</summary>
    public IReadOnlyList<IPNetwork>? Sources { get; init; }

    /// <summary>How long a client keeps its backend after its last connection; 0 for not at all.</summary>
    public int AffinitySeconds { get; init; }
}
