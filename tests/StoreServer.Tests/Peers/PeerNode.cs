using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Messages;
using Keelson.Rpc;
using Keelson.Rpc.Metrics;
using Keelson.Simulation;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>The connections of a member, without the rest of it.</summary>
internal sealed class PeerNode : IPeerEvents, IAsyncDisposable
{
    private readonly Meter _meter = new("peers");
    private readonly PrometheusExporter _exporter;
    private readonly PeerMetrics _metrics;

    private PeerNode(ulong id, EndpointUrl url, Func<PeerOptions, PeerOptions> change)
    {
        Id = new MemberId(id);
        _exporter = new PrometheusExporter(_meter);
        _metrics = new PeerMetrics(_meter, Id);
        Options = change(new PeerOptions
        {
            Cluster = new ClusterId(0xC1),
            Self = Id,
            Random = new SeededRandom(id),
            // The timeouts suit a busy machine. Tests of dead connections shorten them.
            Tick = TimeSpan.FromMilliseconds(20),
            IdleTicksMax = 3000,
            ConnectTimeout = TimeSpan.FromSeconds(30),
            HandshakeTimeout = TimeSpan.FromSeconds(30),
            RetryMin = TimeSpan.FromMilliseconds(10),
            RetryMax = TimeSpan.FromMilliseconds(100),
        });
        Listener = PeerListener.Start([url], Options, this, _metrics, Log);
        Url = UrlOf(((IPEndPoint)Listener.EndPoints[0]).Port, url.Scheme);
        Transport = new PeerTransport(Options, this, _metrics, Log);
    }

    public MemberId Id { get; }

    public PeerOptions Options { get; }

    public PeerListener Listener { get; }

    public PeerTransport Transport { get; }

    public EndpointUrl Url { get; }

    public LogLines Log { get; } = new();

    public ConcurrentQueue<Message> Messages { get; } = new();

    public ConcurrentQueue<StateMessage> States { get; } = new();

    public ConcurrentQueue<MemberId> Outages { get; } = new();

    public ConcurrentQueue<MemberId> Ends { get; } = new();

    /// <summary>Called with each message before it is recorded.</summary>
    public Action<Message> Taking { get; set; } = static _ => { };

    public static PeerNode Start(ulong id, Func<PeerOptions, PeerOptions>? change = null, int port = 0) =>
        new(id, UrlOf(port), change ?? (static options => options));

    /// <summary>A member at an https URL.</summary>
    public static PeerNode StartSecure(ulong id, PeerTls tls) => new(id, UrlOf(0, "https"), options => options with
    {
        SecureOutgoing = tls.ConnectAsync,
        SecureIncoming = tls.AcceptAsync,
    });

    public static EndpointUrl UrlOf(int port, string scheme = "http") =>
        EndpointUrl.Parse($"{scheme}://127.0.0.1:{port}", out _)!;

    public void Received(Message message)
    {
        Taking(message);
        Messages.Enqueue(message);
    }

    public void Received(StateMessage message) => States.Enqueue(message);

    public void Unreachable(MemberId member) => Outages.Enqueue(member);

    public void Ended(MemberId member) => Ends.Enqueue(member);

    /// <summary>The members that are removed from the cluster, as this member knows.</summary>
    public ConcurrentDictionary<MemberId, bool> RemovedMembers { get; } = new();

    /// <summary>The members that have told this one that it was removed.</summary>
    public ConcurrentQueue<MemberId> RemovalReporters { get; } = new();

    /// <summary>The hello of each connection.</summary>
    public ConcurrentQueue<PeerHello> Hellos { get; } = new();

    public bool Admits(PeerHello hello)
    {
        Hellos.Enqueue(hello);
        return !RemovedMembers.ContainsKey(hello.From);
    }

    public void RefusedBy(MemberId member, HelloResponse response)
    {
        if (response.Refusal == PeerRefusal.Removed)
        {
            RemovalReporters.Enqueue(member);
        }
    }

    /// <summary>Responds to a request with its own bytes.</summary>
    public Task<PeerResponse> RespondAsync(
        PeerHello hello, PeerRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(request.Kind == PeerRequestKind.MemberList
            ? new PeerResponse(RpcStatus.OK, new LogIndex(7), request.Message)
            : PeerResponse.Of(EtcdErrors.NotLeader));

    public void SetPeersTo(params PeerNode[] others) =>
        Transport.SetPeers([.. others.Select(each => new Peer(each.Id, [each.Url]))]);

    public Message Urgent(PeerNode to, long round) => new()
    {
        Kind = MessageKind.Heartbeat,
        From = Id,
        To = to.Id,
        Term = new Term(1),
        Round = round,
    };

    public double Sample(string name) => ScrapeText.Parse(_exporter.Render()).Samples.GetValueOrDefault(name);

    public async ValueTask DisposeAsync()
    {
        await Transport.DisposeAsync();
        await Listener.DisposeAsync();
        _exporter.Dispose();
        _meter.Dispose();
    }
}
