namespace Keelson.Network.WireGuard;

/// <summary>A peer as a device has it.</summary>
/// <param name="Endpoint">The one that was set, or from which the last authentic packet came.</param>
/// <param name="Ranges">Its allowed addresses.</param>
internal sealed record DevicePeer(string Key, IPEndPoint? Endpoint, IReadOnlyList<IPNetwork> Ranges)
{
    public bool HasHandshake { get; init; }

    public long ReceivedBytes { get; init; }

    public bool HasKeepalive { get; init; }
}
