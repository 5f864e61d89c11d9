namespace Keelson.Network.WireGuard;

/// <summary>
/// Follows which peers of one device are heard, and looks for the others at one endpoint after another. A peer that is
/// heard is never touched, so it keeps the endpoint that the device has learnt.
/// </summary>
internal sealed class PeerSearch
{
    /// <summary>
    /// A quiet peer is pinged. Even one that ignores pings responds within 10 s (wireguard-go, device/timers.go:
    /// timersDataReceived), whether or not its node's process runs.
    /// </summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(15);

    /// <summary>The size of a handshake's first message, which proves only that the way here works.</summary>
    private const int InitiationBytes = 148;

    /// <summary>The time for an endpoint doubles with each round, from the first to the longest.</summary>
    private static readonly TimeSpan AttemptTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan AttemptTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>By key.</summary>
    private Dictionary<string, PeerTrace> _peers = [];

    /// <summary>Where each peer was last heard, by name.</summary>
    private Dictionary<string, IPEndPoint> _learnt = [];

    /// <summary>Whether a first attempt of the last step may succeed any moment.</summary>
    public bool ExpectsResponse { get; private set; }

    /// <summary>Whether the candidates are all that may be tried, because a learnt endpoint is one of them.</summary>
    public bool KeepsToCandidates { get; init; }

    /// <summary>For how long the peer has been silent; null if it does not count as heard.</summary>
    public TimeSpan? SilenceOf(string key, DateTimeOffset now) =>
        now - _peers.GetValueOrDefault(key)?.HeardAt is { } silence && silence < SilenceMax ? silence : null;

    /// <summary>Whether the peer is so new that its silence means nothing yet.</summary>
    public bool IsNew(string key, DateTimeOffset now) => now - _peers.GetValueOrDefault(key)?.AddedAt < SilenceMax;

    public IPEndPoint? EndpointOf(string name) => _learnt.GetValueOrDefault(name);

    /// <returns>What the device has to be told.</returns>
    public List<PeerChange> Step(
        IReadOnlyList<WantedPeer> wanted, IReadOnlyDictionary<string, DevicePeer> found, DateTimeOffset now)
    {
        _peers = wanted.ToDictionary(
            static peer => peer.Key,
            peer => _peers.GetValueOrDefault(peer.Key) ?? Adopt(found.GetValueOrDefault(peer.Key), now));
        _learnt = _learnt.IntersectBy(wanted.Select(static peer => peer.Name), static each => each.Key).ToDictionary();
        ExpectsResponse = false;
        return
        [
            .. found.Keys.Where(key => !_peers.ContainsKey(key)).Select(static key => new PeerChange(key, null)),
            .. wanted.Select(peer => Step(peer, found.GetValueOrDefault(peer.Key), now)).OfType<PeerChange>(),
        ];
    }

    /// <summary>The device outlives the process, and a peer that fell silent has lost its handshake.</summary>
    private static PeerTrace Adopt(DevicePeer? found, DateTimeOffset now) => new()
    {
        AddedAt = now,
        ReceivedBytes = found?.ReceivedBytes ?? 0,
        HeardAt = found?.HasHandshake == true ? now : null,
    };

    private PeerChange? Step(WantedPeer peer, DevicePeer? found, DateTimeOffset now)
    {
        PeerTrace trace = _peers[peer.Key];
        long received = (found?.ReceivedBytes ?? 0) - trace.ReceivedBytes;
        trace.ReceivedBytes += received;
        if (found is null || peer.Candidates is null)
        {
            trace.Attempts = 0;
        }

        if (found?.HasHandshake != true)
        {
            trace.HeardAt = null;
        }
        else if (received % InitiationBytes != 0)
        {
            (trace.HeardAt, trace.TriedAt, trace.Attempts) = (now, null, 0);
        }

        if (SilenceOf(peer.Key, now) is not null)
        {
            if (found!.Endpoint is { } endpoint)
            {
                _learnt[peer.Name] = endpoint;
            }
        }
        else if (peer.Candidates is not null && Search(peer, found, isCalling: received > 0, now) is { } attempt)
        {
            return attempt;
        }

        bool fits = found is not null && found.HasKeepalive == peer.Candidates is not null
            && found.Ranges.ToHashSet().SetEquals(peer.Ranges);
        return fits ? null : new PeerChange(peer.Key, peer);
    }

    /// <param name="isCalling">The peer has just begun a handshake, which an attempt of ours would break.</param>
    private PeerChange? Search(WantedPeer peer, DevicePeer? found, bool isCalling, DateTimeOffset now)
    {
        PeerTrace trace = _peers[peer.Key];
        IPEndPoint[] learnt =
            EndpointOf(peer.Name) is { } last && (!KeepsToCandidates || peer.Candidates!.Contains(last)) ? [last] : [];
        IPEndPoint[] places = [.. learnt.Union(peer.Candidates!)];
        if (!trace.Places.SetEquals(places))
        {
            (trace.Places, trace.Attempts) = ([.. places], 0);
        }

        if (places.Length == 0)
        {
            // The first place that turns up is tried at once.
            trace.TriedAt = null;
            return null;
        }

        int rounds = Math.Min(Math.Max(0, trace.Attempts - 1) / places.Length, 8);
        TimeSpan patience = TimeSpan.FromTicks(Math.Min(AttemptTime.Ticks << rounds, AttemptTimeMax.Ticks));
        if (found is not null && (isCalling || now - trace.TriedAt < patience))
        {
            ExpectsResponse |= trace.Attempts == 1;
            return null;
        }

        IPEndPoint next = places[trace.Attempts % places.Length];
        (trace.TriedAt, trace.ReceivedBytes) = (now, 0);
        ExpectsResponse |= ++trace.Attempts == 1;
        return new PeerChange(peer.Key, peer) { StartsOver = true, Endpoint = next };
    }

    private sealed class PeerTrace
    {
        public DateTimeOffset AddedAt { get; init; }

        public long ReceivedBytes { get; set; }

        public DateTimeOffset? HeardAt { get; set; }

        public DateTimeOffset? TriedAt { get; set; }

        /// <summary>Since the peer was heard, or since its places changed.</summary>
        public int Attempts { get; set; }

        public HashSet<IPEndPoint> Places { get; set; } = [];
    }
}
