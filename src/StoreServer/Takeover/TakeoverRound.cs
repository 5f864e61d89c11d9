using System.Diagnostics.Metrics;
using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Host;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Takeover;

/// <summary>
/// Finds the member of an etcd cluster whose data all members continue with: the voter whose log ends last. It needs
/// the responses of all voters, which no longer change, so no two members can both choose themselves.
/// </summary>
internal sealed class TakeoverRound(NodeIdentity identity, EtcdPosition own, IReadOnlyCollection<Member> members)
    : WaitingPeer
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    /// <summary>True if this member is chosen; false once the cluster has started with another one's data.</summary>
    /// <exception cref="IOException">The peer port is in use, or this member has run in it before.</exception>
    public async Task<bool> RunAsync(
        StoreServerOptions options, PeerTls tls, ILogger logger, CancellationToken stopping)
    {
        var peers = new PeerOptions
        {
            Cluster = identity.Cluster,
            Self = identity.Member,
            LocalAddress = options.LocalPeerAddress,
            Random = new SystemRandom(),
            SecureOutgoing = tls.ConnectAsync,
            SecureIncoming = tls.AcceptAsync,
        };
        using var meter = new Meter("Keelson.Takeover");
        await using var listener = PeerListener.Start(
            options.ListenPeerUrls, peers, this, new PeerMetrics(meter, identity.Member), logger);
        var caller = new PeerCaller(peers);
        Member[] others = [.. members.Where(member => member.ID != identity.Member.Value)];
        for (string? logged = null; ; await Task.Delay(RetryDelays.UntilOthersAct, stopping))
        {
            EtcdReport[] responses = await Task.WhenAll(others.Select(other => AskAsync(caller, other, stopping)));
            if (Decide(responses) is { } isSource)
            {
                return isSource;
            }

            string missing = string.Join(", ", responses.Where(static response => response.IsMissing).Select(Describe));
            if (missing != logged && missing.Length > 0)
            {
                logger.WaitsForTakeover(missing);
            }

            logged = missing;
        }
    }

    public override Task<PeerResponse> RespondAsync(
        PeerHello hello, PeerRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(request.Kind == PeerRequestKind.EtcdPosition && hello.Cluster == identity.Cluster
            ? new PeerResponse(
                RpcStatus.OK, new LogIndex((long)own.Index), new ResponseHeader { RaftTerm = own.Term }.ToByteArray())
            : PeerResponse.Of(EtcdErrors.NoLeader));

    /// <summary>Null while undecided.</summary>
    private bool? Decide(EtcdReport[] responses)
    {
        if (responses.FirstOrDefault(static response => response.Cluster is not null)?.Cluster is { } begun)
        {
            if (begun.Members.Any(member => member.ID == identity.Member.Value && QuorumRules.IsStarted(member)))
            {
                throw new LostLogException(
                    $"member {identity.Member} has already been bootstrapped, and its directory is empty");
            }

            return false;
        }

        bool isVoter = members.Any(member => member.ID == identity.Member.Value && !member.IsLearner);
        return isVoter && responses.All(response => response.Member.IsLearner || IsBehind(response)) ? true : null;
    }

    private bool IsBehind(EtcdReport other) => other.End is { } end
        && (own.IsAfter(end) || (own == end && identity.Member.Value < other.Member.ID));

    private static string Describe(EtcdReport response) =>
        $"{response.Member.Name} ({string.Join(' ', response.Member.PeerURLs)})".TrimStart();

    private static async Task<EtcdReport> AskAsync(PeerCaller caller, Member member, CancellationToken stopping)
    {
        if (await AskAsync(caller, member, PeerRequestKind.EtcdPosition, stopping) is { } position)
        {
            ulong term = ResponseHeader.Parser.ParseFrom(position.Message.Span).RaftTerm;
            return new EtcdReport(member, new EtcdPosition(term, (ulong)position.Index.Value), null);
        }

        MemberListResponse? list = await AskAsync(caller, member, PeerRequestKind.MemberList, stopping) is { } running
            ? MemberListResponse.Parser.ParseFrom(running.Message.Span)
            : null;
        return new EtcdReport(member, null, list?.Members.Count > 0 ? list : null);
    }

    private static async Task<PeerResponse?> AskAsync(
        PeerCaller caller, Member member, PeerRequestKind kind, CancellationToken stopping)
    {
        foreach (EndpointUrl url in PeerUrls.Parse(member.PeerURLs) ?? [])
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            timeout.CancelAfter(RequestTimeout);
            try
            {
                PeerResponse response = await caller.CallAsync(
                    new MemberId(member.ID), url, new PeerRequest(kind, default), timeout.Token);
                return response.Status.IsOK ? response : null;
            }
            catch (Exception exception) when (exception
                is PeerUnreachableException or IOException or OperationCanceledException)
            {
                // Nothing runs at this URL yet, or etcd still does.
            }
        }

        return null;
    }

    /// <param name="End">Where the member's log ends, if it waits too.</param>
    /// <param name="Cluster">The cluster's members, if the member has begun.</param>
    private sealed record EtcdReport(Member Member, EtcdPosition? End, MemberListResponse? Cluster)
    {
        public bool IsMissing => End is null && !Member.IsLearner;
    }
}
