namespace Keelson.Network.WireGuard;

/// <summary>A change of one peer of a device.</summary>
/// <param name="Peer">Null to remove it.</param>
internal sealed record PeerChange(string Key, WantedPeer? Peer)
{
    /// <summary>Keeps a NAT's mapping while the node's process is down. Some NATs forget one after 30 s.</summary>
    private const int KeepaliveSeconds = 10;

    /// <summary>
    /// The peer is removed and added again. Nothing else makes WireGuard drop a session that the other end has lost,
    /// and shake hands at once.
    /// </summary>
    public bool StartsOver { get; init; }

    /// <summary>Null keeps the one that the device has learnt.</summary>
    public IPEndPoint? Endpoint { get; init; }

    /// <summary>For <c>wg set DEVICE</c>.</summary>
    public IEnumerable<string> ToArguments()
    {
        string[] removal = ["peer", Key, "remove"];
        return Peer is null ? removal :
        [
            .. StartsOver ? removal : [],
            "peer", Key, .. Endpoint is null ? [] : (string[])["endpoint", $"{Endpoint}"],
            "allowed-ips", string.Join(',', Peer.Ranges),
            "persistent-keepalive", Peer.Candidates is null ? "off" : $"{KeepaliveSeconds}",
        ];
    }
}
