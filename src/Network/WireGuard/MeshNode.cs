using Keelson.Network.Routes;

namespace Keelson.Network.WireGuard;

/// <summary>What WireGuard needs to know of a node.</summary>
/// <param name="Ranges">The only addresses from which it may send.</param>
internal sealed record MeshNode(string Name, IReadOnlyList<IPNetwork> Ranges)
{
    /// <summary>The ports below this one are left to the devices.</summary>
    private const int FirstRelayPort = MeshDevices.RelayedPort + 1;

    /// <summary>Null while it has published none.</summary>
    public PublishedKeys? Keys { get; init; }

    /// <summary>Where it may be reached, the likeliest first. Only a handshake tells.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints { get; init; } = [];

    /// <summary>The DNS name of its public address; null for none.</summary>
    public string? PublicName { get; init; }

    /// <summary>No node can give itself this label.</summary>
    public bool IsMaster { get; init; }

    /// <summary>Its own addresses that lie in one of this machine's networks.</summary>
    public IReadOnlyList<IPAddress> NearAddresses { get; init; } = [];

    public bool IsNear => NearAddresses.Count > 0;

    /// <summary>The address that is only ever reached directly, and at which the node relays.</summary>
    public IPAddress LinkAddress => PodRanges.LastOf(Ranges[0]);

    /// <summary>The port that stands for this node at the link address of every relay.</summary>
    public int RelayPort =>
        FirstRelayPort + (int)(PodRanges.IndexOf(Ranges[0]) % (ushort.MaxValue + 1 - FirstRelayPort));
}
