using System.Diagnostics.Metrics;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The connections between this member and those in the replicated state.
/// </summary>
internal sealed class PeerNetwork : IPeerEvents, IAsyncDisposable
{
    private const int UnknownPeersMax = 64;
    private const int SuggestedUrlsMax = 3;

    private readonly Lock _lock = new();
    private readonly Dictionary<MemberId, Peer> _unknownPeers = [];

    /// <summary>Where members may have moved, newest first. Tried in turn with their recorded URLs.</summary>
    private readonly Dictionary<MemberId, EndpointUrl[]> _suggested = [];

    private readonly StoreServerOptions _options;
    private readonly PeerOptions _peers;
    private readonly DirectoryIds? _directories;
    private readonly FirstVoteGuard _firstVote;
    private readonly PeerMetrics _metrics;
    private readonly IPeerLinks _links;
    private readonly IPeerTransport _transport;
    private readonly ILogger _logger;
    private readonly MemberStart _start;
    private IPeerListener? _listener;
    private volatile bool _isIsolated;
    private volatile Peer[] _others = [];
    private PeersFile? _memory;
    private MemberRoster _roster = MemberRoster.Empty;
    private MemberEngine? _member;
    private MemberService? _service;

    public PeerNetwork(
        StoreServerOptions options, MemberStart start, MemberPlatform platform, Meter meter, CommitTracker committed)
    {
        NodeIdentity identity = start.Origin.Identity;
        _start = start;
        _directories = start.Directories;
        _options = options;
        _logger = platform.Logger;
        _links = platform.Links;
        _peers = new PeerOptions
        {
            Cluster = identity.Cluster,
            Self = identity.Member,
            Generation = start.Origin.Generation.Id,
            Urls = string.Join(',', options.InitialAdvertisePeerUrls),
            Directory = _directories?.Own,
            ReadCommitted = committed.Read,
            Random = platform.Random,
            Time = platform.Time,
        };
        Doubts = new LoopSignal(platform.Time);
        _metrics = new PeerMetrics(meter, identity.Member);
        _metrics.AddKnown(identity.Member, static () => true);
        _transport = _links.Connect(new PeerContext(_peers, _metrics, _logger), this);
        var timeout = TimeSpan.FromMilliseconds(options.RequestTimeoutMilliseconds);
        _firstVote = new FirstVoteGuard(this, identity.Member, timeout, platform.Time);
    }

    /// <summary>Set whenever this member has a reason to check who it is.</summary>
    public LoopSignal Doubts { get; }

    public RecentCallers Callers { get; } = new();

    /// <summary>Whether a peer has said that this member was removed.</summary>
    public bool IsRefusedAsRemoved { get; private set; }

    /// <summary>Whether a peer knows this member with another directory.</summary>
    public bool IsDistrusted { get; private set; }

    /// <summary>Whether <see cref="Isolate"/> was called.</summary>
    public bool IsIsolated => _isIsolated;

    /// <summary>Null unless the v2 API is served, which reports these statistics.</summary>
    public AppendStatistics? Appends { get; init; }

    /// <summary>
    /// Whether this member runs, and has never had an entry, except the one that stands for a backup.
    /// </summary>
    public bool IsEmpty => !_start.Content.HasEntries
        && Volatile.Read(ref _member)?.Running?.LastAppended.Value <= (_start.Content.Backup == 0 ? 0 : 1);

    /// <summary>Takes this member out of consensus for good.</summary>
    public void Isolate() => _isIsolated = true;

    /// <summary>Closes a member's connections, so that its next hello is judged anew.</summary>
    public void Disconnect(MemberId member) => _listener?.Disconnect(member);

    /// <summary>Listens for peers, whether they are known or not.</summary>
    /// <exception cref="IOException">The peer port cannot be listened on.</exception>
    public void Listen()
    {
        lock (_lock)
        {
            _listener ??= _links.Listen(_options.ListenPeerUrls, new PeerContext(_peers, _metrics, _logger), this);
        }
    }

    /// <summary>
    /// Listens if possible, so that others can ask whether a cluster exists. A single member works without it.
    /// </summary>
    public void TryListen()
    {
        try
        {
            Listen();
        }
        catch (IOException exception)
        {
            _logger.CannotListenToPeers(exception.Message);
        }
    }

    /// <summary>Connects to these peers until the replicated state names the members.</summary>
    /// <exception cref="IOException">The peer port cannot be listened on.</exception>
    public void Begin(IEnumerable<Peer> others, PeersFile? memory)
    {
        lock (_lock)
        {
            _memory = memory;
            foreach (Peer other in others.Where(other => !_roster.IsGone(other.Id)))
            {
                _unknownPeers[other.Id] = other;
            }

            // After a crash the state may be older than a member's move.
            foreach (Peer known in _start.Known.Where(known => !_roster.IsGone(known.Id)))
            {
                _suggested.TryAdd(known.Id, [.. known.Urls.Take(SuggestedUrlsMax)]);
            }

            Connect();
        }
    }

    /// <summary>Restores the files about the other members, which a start with other damage would need.</summary>
    public void MendFiles()
    {
        _directories?.Mend();
        lock (_lock)
        {
            _memory?.Mend([.. Others()]);
        }
    }

    /// <summary>Sets the handlers for incoming messages and requests.</summary>
    public void Serve(MemberEngine member, MemberService service)
    {
        _service = service;
        Volatile.Write(ref _member, member);
    }

    public void Send(Message message)
    {
        if (!_isIsolated)
        {
            Appends?.NoteSent(message);
            _transport.Send(message);
        }
    }

    public void Send(StateMessage message)
    {
        if (message.Kind != StateMessageKind.Request && !StateSourceProbes.IsProbe(message))
        {
            _metrics.Of(message.To).SentStates.Take(message);
        }

        _transport.Send(message);
    }

    /// <inheritdoc cref="IPeerTransport.ConnectedTo"/>
    public TimeSpan? ConnectedTo(MemberId member) => _transport.ConnectedTo(member);

    /// <summary>Sends a request to a member and returns its response.</summary>
    /// <exception cref="PeerUnreachableException">The request was not sent.</exception>
    /// <exception cref="IOException">There was no response: the request may have been executed.</exception>
    public Task<PeerResponse> CallAsync(MemberId member, PeerRequest request, CancellationToken cancellationToken) =>
        CallAsync(member, FindUrls(member), request, cancellationToken);

    /// <summary>Whether a process with a new ID listens at a member's address.</summary>
    public async Task<bool> HasTakenAddressAsync(MemberId successor, MemberId member, CancellationToken cancellation)
    {
        try
        {
            await CallAsync(
                successor, FindUrls(member), new PeerRequest(PeerRequestKind.MemberList, default), cancellation);
            return true;
        }
        catch (Exception exception) when (exception is PeerUnreachableException or IOException)
        {
            return false;
        }
    }

    private async Task<PeerResponse> CallAsync(
        MemberId member, IReadOnlyList<EndpointUrl> urls, PeerRequest request, CancellationToken cancellationToken)
    {
        for (int number = 0; number < urls.Count; number++)
        {
            try
            {
                return await _links.CallAsync(_peers, member, urls[number], request, cancellationToken);
            }
            catch (PeerUnreachableException) when (number < urls.Count - 1)
            {
                // The next URL may be the right one.
            }
        }

        throw new PeerUnreachableException($"no URL of member {member} is known");
    }

    /// <summary>The other members, with all URLs at which they are looked for.</summary>
    public IReadOnlyList<Peer> ListPeers() => _others;

    /// <summary>
    /// Also looks for a known member at these URLs. A wrong one does no harm: a working connection stays, and members
    /// refuse connections that are meant for another. A member that is at its recorded URLs is looked for only there.
    /// </summary>
    public void Suggest(Peer peer)
    {
        lock (_lock)
        {
            if (peer.Urls.All(url => IsRecorded(peer.Id, url)) && _suggested.Remove(peer.Id))
            {
                Connect();
            }
            else if (FindUrls(peer.Id) is { Count: > 0 } known && peer.Urls.Except(known).Any())
            {
                _suggested[peer.Id] = [.. peer.Urls.Union(SuggestedFor(peer.Id)).Take(SuggestedUrlsMax)];
                Connect();
            }
        }
    }

    /// <summary>Called when the members in the state have changed. On the apply loop.</summary>
    public void Follow(MemberRoster roster)
    {
        lock (_lock)
        {
            _roster = roster;
            IEnumerable<MemberId> known =
                _unknownPeers.Keys.Where(id => roster.Find(id) is not null || roster.IsGone(id));
            known.ToList().ForEach(id => _unknownPeers.Remove(id));
            foreach ((MemberId id, EndpointUrl[] urls) in _suggested.ToList())
            {
                _suggested[id] = [.. urls.Where(url => !roster.IsGone(id) && !IsRecorded(id, url))];
            }

            try
            {
                Connect();
            }
            catch (IOException exception)
            {
                _logger.CannotListenToPeers(exception.Message);
            }
        }

        foreach (Member member in roster.Removed.Where(member => roster.IsGone(new MemberId(member.ID))))
        {
            _listener?.Disconnect(new MemberId(member.ID));
        }
    }

    public void Received(Message message)
    {
        Appends?.NoteReceived(message);
        if (!_isIsolated && _firstVote.Allows(message))
        {
            Volatile.Read(ref _member)?.Receive(message);
        }
    }

    public void Received(StateMessage message)
    {
        if (message.Kind != StateMessageKind.Request && !StateSourceProbes.IsProbe(message))
        {
            _metrics.Of(message.From).ReceivedStates.Take(message);
        }

        Volatile.Read(ref _member)?.Receive(message);
    }

    public void Ended(MemberId member) => Volatile.Read(ref _member)?.Running?.ReportEnded(member);

    public void Unreachable(MemberId member)
    {
        Appends?.NoteFailed(member);
        Volatile.Read(ref _member)?.Running?.ReportUnreachable(member);
    }

    /// <remarks>
    /// A lagging member does not know members that joined later, one of which may be the leader, so their connections
    /// are accepted all the same (etcd 3.5, rafthttp: AddRemote).
    /// </remarks>
    public bool Admits(PeerHello hello)
    {
        lock (_lock)
        {
            if (_roster.IsGone(hello.From))
            {
                return false;
            }

            if (hello.Urls.Length > 0 && PeerUrls.Parse(hello.Urls.Split(',')) is { } urls)
            {
                Learn(new Peer(hello.From, urls));
            }

            return true;
        }
    }

    public void Greeted(PeerHello hello, PeerRefusal refusal)
    {
        Callers.Add(hello);
        if (refusal != PeerRefusal.None && hello.Lane != PeerLane.Request)
        {
            Doubts.Set();
        }
    }

    public void RefusedBy(MemberId member, HelloResponse response)
    {
        bool isOfFellow = (response.Cluster, response.Member, response.Generation)
            == (_peers.Cluster, member, _peers.Generation);
        if (isOfFellow && response.Refusal == PeerRefusal.Removed)
        {
            IsRefusedAsRemoved = true;
        }
        else if (isOfFellow && response.Refusal == PeerRefusal.Directory)
        {
            IsDistrusted = true;
        }

        if (response.Refusal != PeerRefusal.Starting)
        {
            Doubts.Set();
        }
    }

    public bool Trusts(PeerHello hello) => hello.Directory is not { } id || _directories is null
        || _directories.Admits(hello.From, id, !IsEmpty);

    public void NoteDistrust()
    {
        IsDistrusted = true;
        Doubts.Set();
    }

    public Task<PeerResponse> RespondAsync(
        PeerHello hello, PeerRequest request, CancellationToken cancellationToken) =>
        _service?.RespondAsync(hello, request, cancellationToken)
            ?? Task.FromResult(PeerResponse.Of(EtcdErrors.NoLeader));

    public async ValueTask DisposeAsync()
    {
        await _transport.DisposeAsync();
        if (_listener is not null)
        {
            await _listener.DisposeAsync();
        }
    }

    private void Learn(Peer peer)
    {
        if (_roster.Find(peer.Id) is null && _unknownPeers.Count < UnknownPeersMax
            && _unknownPeers.TryAdd(peer.Id, peer))
        {
            Connect();
        }
        else if (_options.IsUnattended)
        {
            Suggest(peer);
        }
    }

    private EndpointUrl[] SuggestedFor(MemberId member) => _suggested.GetValueOrDefault(member, []);

    private bool IsRecorded(MemberId member, EndpointUrl url) =>
        _roster.Find(member)?.PeerURLs.Contains($"{url}") == true;

    private void Connect()
    {
        Peer[] others = _others = [.. Others()];
        _memory?.Keep(others);
        _memory?.Members =
        [
            .. others.Select(static other => other.Id)
                .Where(id => _roster.Find(id) is not { } member || QuorumRules.IsStarted(member) || IsVoter(id)),
        ];
        if (others.Length > 0)
        {
            Listen();
        }

        _transport.SetPeers(others);
    }

    private bool IsVoter(MemberId member) => _roster.Configuration?.Configuration.IsVoter(member) != false;

    private IReadOnlyList<EndpointUrl> FindUrls(MemberId member)
    {
        lock (_lock)
        {
            return Others().FirstOrDefault(peer => peer.Id == member)?.Urls ?? [];
        }
    }

    private IEnumerable<Peer> Others() => _roster.Connected
        .Select(PeerUrls.ToPeer)
        .Concat(_unknownPeers.Values)
        .Where(peer => peer.Id != _peers.Self)
        .DistinctBy(peer => peer.Id)
        .Select(peer => peer with { Urls = [.. SuggestedFor(peer.Id).Union(peer.Urls)] });
}
