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
using Keelson.StoreServer.Startup;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// Finds the member of an etcd cluster whose data all members continue with: the voter whose log ends last. It needs
/// the responses of all voters, which no longer change, so no two members can both choose themselves.
/// </summary>
internal sealed class TakeoverRound(NodeIdentity identity, EtcdPosition own, IReadOnlyCollection<Member> members)
    : WaitingPeer
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Whether etcdutl has just restored the files, so that a running cluster must not replace them.</summary>
    public bool IsRestore { get; init; }

    /// <summary>Asks peer URLs who is there, whatever its IDs are.</summary>
    public required Surveyor Surveyor { private get; init; }

    /// <summary>True if this member is chosen; false once the cluster has started with another one's data.</summary>
    /// <exception cref="IOException">The peer port is in use.</exception>
    /// <exception cref="LostLogException">The cluster has gone on since these files were left.</exception>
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
        (string, EndpointUrl?, Member?) logged = ("", null, null);
        while (true)
        {
            EtcdReport[] responses = await Task.WhenAll(others.Select(other => AskAsync(caller, other, stopping)));
            if (Decide(responses) is { } isSource)
            {
                return isSource;
            }

            EtcdReport[] absent = Array.FindAll(responses, static response => response.IsMissing);
            PeerReply? running = await FindRunningAsync(absent, stopping);
            EtcdReport[] awaited = Array.FindAll(responses, IsAwaited);
            string missing = string.Join(", ", awaited.Select(static each => Describe(each.Member)));
            Member? restored = FindRestored(responses);
            if ((missing, running?.Url, restored) != logged)
            {
                if (restored is not null)
                {
                    logger.MissedRestore(Describe(restored));
                }
                else if (awaited.Length > 0)
                {
                    LogWait(logger, missing, running, responses);
                }
            }

            logged = (missing, running?.Url, restored);
            await Task.Delay(RetryDelays.UntilOthersAct, stopping);
        }
    }

    public override Task<PeerResponse> RespondAsync(
        PeerHello hello, PeerRequest request, CancellationToken cancellationToken)
    {
        var header = new ResponseHeader { RaftTerm = own.Term, Revision = IsRestore ? 1 : 0 };
        return Task.FromResult(request.Kind == PeerRequestKind.EtcdPosition && hello.Cluster == identity.Cluster
            ? new PeerResponse(RpcStatus.OK, new LogIndex((long)own.Index), header.ToByteArray())
            : PeerResponse.Of(EtcdErrors.NoLeader));
    }

    /// <summary>A member that was replaced, forced or restored no longer responds to its ID in etcd.</summary>
    /// <exception cref="LostLogException">It belongs to the cluster that has taken over etcd's data.</exception>
    private async Task<PeerReply?> FindRunningAsync(EtcdReport[] absent, CancellationToken stopping)
    {
        static bool IsRunning(PeerReply reply) => reply.Report is { HasEntries: true, HasLeader: true };

        IEnumerable<EndpointUrl> urls = absent.SelectMany(static each => PeerUrls.Read(each.Member.PeerURLs));
        Survey survey = await Surveyor.RunAsync(urls, [], static found => found.Replies.Any(IsRunning), stopping);
        PeerReply? running = survey.Replies.FirstOrDefault(IsRunning);
        if (!IsRestore && running?.Report is { Generation.Id: 0 } report && report.Cluster == identity.Cluster
            && (report.HasRun(identity.Member.Value) || report.Members.All(each => each.ID != identity.Member.Value)))
        {
            throw HasGoneOn();
        }

        return running;
    }

    private LostLogException HasGoneOn() =>
        new($"member {identity.Member} has already been bootstrapped, and its directory has only etcd's files");

    private void LogWait(ILogger logger, string missing, PeerReply? running, EtcdReport[] responses)
    {
        if (running is not null)
        {
            logger.WaitsBesideRunning($"{running.Url}", $"{running.Report.Generation}");
        }
        else if (IsRestore)
        {
            logger.WaitsForAllRestored(missing);
        }
        else
        {
            logger.WaitsForTakeover(missing, Describe(FindNewest(responses)));
        }
    }

    /// <summary>Null while undecided.</summary>
    private bool? Decide(EtcdReport[] responses)
    {
        if (responses.FirstOrDefault(static response => response.Cluster is not null)?.Cluster is { } begun)
        {
            Member? self = begun.Members.FirstOrDefault(member => member.ID == identity.Member.Value);
            bool hasRun = self is not null && QuorumRules.IsStarted(self);
            if (IsRestore && (hasRun || self is null))
            {
                // That cluster is from before the restore, and its other members may be about to be restored too.
                return null;
            }

            if (hasRun)
            {
                throw HasGoneOn();
            }

            return false;
        }

        if (FindRestored(responses) is not null)
        {
            return null;
        }

        bool isVoter = members.Any(member => member.ID == identity.Member.Value && !member.IsLearner);
        return isVoter && responses.All(response => response.Member.IsLearner || IsBehind(response)) ? true : null;
    }

    /// <summary>A restored member also waits for voters that run, but have not been restored.</summary>
    private bool IsAwaited(EtcdReport other) =>
        other.IsMissing || (IsRestore && !other.IsRestore && !other.Member.IsLearner);

    /// <summary>A restored member's log is the shortest, but the files that it was to replace must not win.</summary>
    private Member? FindRestored(EtcdReport[] responses) =>
        IsRestore ? null : Array.Find(responses, static each => each.IsRestore && !each.Member.IsLearner)?.Member;

    private bool IsBehind(EtcdReport other) => other.End is { } end
        && (own.IsAfter(end) || (own == end && identity.Member.Value < other.Member.ID));

    /// <summary>Among the members that wait, the one whose log ends last. All of them name the same.</summary>
    private Member FindNewest(EtcdReport[] responses) => responses
        .Append(new EtcdReport(members.First(member => member.ID == identity.Member.Value), own, null))
        .Where(static each => each.End is not null)
        .OrderByDescending(static each => (each.End!.Value.Term, each.End.Value.Index))
        .ThenBy(static each => each.Member.ID).First().Member;

    private static string Describe(Member member) =>
        $"{member.Name} ({string.Join(' ', member.PeerURLs)})".TrimStart();

    private static async Task<EtcdReport> AskAsync(PeerCaller caller, Member member, CancellationToken stopping)
    {
        if (await AskAsync(caller, member, PeerRequestKind.EtcdPosition, stopping) is { } position)
        {
            ResponseHeader header = ResponseHeader.Parser.ParseFrom(position.Message.Span);
            var end = new EtcdPosition(header.RaftTerm, (ulong)position.Index.Value);
            return new EtcdReport(member, end, null) { IsRestore = header.Revision == 1 };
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
        public bool IsRestore { get; init; }

        public bool IsMissing => End is null && !Member.IsLearner;
    }
}
