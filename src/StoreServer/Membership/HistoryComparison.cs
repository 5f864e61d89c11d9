using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Compares the revision histories of all members as stored on their disks. Members compare the results of applying the
/// log all the time (<see cref="CorruptionCheck"/>); this reads everything, and finds what was damaged after it was
/// written.
/// </summary>
internal sealed class HistoryComparison(MemberEngine member, PeerNetwork network, MemberId self)
{
    /// <summary>A silent member must not hold up an answer for longer than clients wait.</summary>
    private static readonly TimeSpan RecallTimeout = TimeSpan.FromSeconds(2);

    public RecentHashes Recent { get; } = new();

    /// <summary>The reports of this member and of all others that respond, this one's first.</summary>
    /// <param name="revision">0 for this member's newest.</param>
    /// <param name="cancellationToken">Ends the wait for the others.</param>
    /// <exception cref="StoreException">The revision is compacted, or the store stops.</exception>
    public async Task<(IReadOnlyList<HistoryReport> Reports, int Members)> CompareAsync(
        Revision revision, CancellationToken cancellationToken)
    {
        if (revision.Value <= 0)
        {
            revision = member.Engine.State.Revision;
        }

        HistoryReport own = await ReadAsync(revision);
        MemberId[] others =
        [
            .. MemberRoster.Read(member.Engine).Members.Select(static member => new MemberId(member.ID))
                .Where(id => id != self),
        ];
        var request = new PeerRequest(
            PeerRequestKind.HistoryHash, new HashKVRequest { Revision = revision.Value }.ToByteArray());
        HistoryReport?[] responses = await Task.WhenAll(
            others.Select(other => RequestReportAsync(other, request, cancellationToken)));
        return (
            [own, .. responses.OfType<HistoryReport>()],
            others.Length + 1);
    }

    /// <summary>Answers another member, once this one has reached the requested revision.</summary>
    /// <exception cref="StoreException">The revision is compacted, or the store stops.</exception>
    public async Task<PeerResponse> RespondAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        var revision = new Revision(HashKVRequest.Parser.ParseFrom(request.Message.Span).Revision);
        while (member.Engine.State.Revision < revision)
        {
            await Task.Delay(RetryDelays.WithinRequest, cancellationToken);
        }

        HistoryReport own = await ReadAsync(revision);
        if (own.Hash is not { } hash)
        {
            return PeerResponse.Of(EtcdErrors.Corrupt);
        }

        var response = new HashKVResponse { Hash = hash, CompactRevision = own.CompactRevision.Value };
        return new PeerResponse(RpcStatus.OK, default, response.ToByteArray());
    }

    /// <summary>
    /// This member's earlier hash of a revision, if every voter remembers one over the same compaction. Otherwise null,
    /// so that all of them hash what is left, and none differs only because of who was asked before.
    /// </summary>
    public async Task<HistoryHash?> RecallAsync(Revision revision, CancellationToken cancellationToken)
    {
        if (Recent.Find(revision) is not { } own)
        {
            return null;
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(RecallTimeout);
        var request = new PeerRequest(
            PeerRequestKind.RecentHash, new HashKVRequest { Revision = revision.Value }.ToByteArray());
        HistoryReport?[] responses = await Task.WhenAll(
            from other in MemberRoster.Read(member.Engine).Members
            where !other.IsLearner && other.ID != self.Value
            select RequestReportAsync(new MemberId(other.ID), request, timeout.Token));
        // The hashes themselves are not compared: a member with a damaged history has to show it.
        return Array.TrueForAll(responses, report => report?.CompactRevision == own.CompactRevision) ? own : null;
    }

    /// <summary>Answers the <see cref="RecallAsync"/> of another member.</summary>
    public PeerResponse RespondWithRecent(PeerRequest request)
    {
        if (Recent.Find(new Revision(HashKVRequest.Parser.ParseFrom(request.Message.Span).Revision)) is not { } own)
        {
            return PeerResponse.Of(EtcdErrors.Compacted);
        }

        var response = new HashKVResponse { Hash = own.Hash, CompactRevision = own.CompactRevision.Value };
        return new PeerResponse(RpcStatus.OK, default, response.ToByteArray());
    }

    private async Task<HistoryReport> ReadAsync(Revision revision)
    {
        try
        {
            HistoryHash hash = await member.Engine.Snapshots.HashOrRefuseAsync(revision);
            return new HistoryReport(self, hash.Hash, hash.CompactRevision);
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            if (member.Engine.Damage.Report(exception) && member.IsRepairing)
            {
                // A report without a hash would raise the alarm, although the others can help.
                throw new StoreException(StoreError.Stopped, exception);
            }

            return new HistoryReport(self, null, default);
        }
    }

    /// <summary>Null if the member does not respond: it may be down, or compacted meanwhile.</summary>
    private async Task<HistoryReport?> RequestReportAsync(
        MemberId other, PeerRequest request, CancellationToken cancellationToken)
    {
        try
        {
            PeerResponse response = await network.CallAsync(other, request, cancellationToken);
            if (!response.Status.IsOK)
            {
                return response.Status == EtcdErrors.Corrupt ? new HistoryReport(other, null, default) : null;
            }

            var hash = HashKVResponse.Parser.ParseFrom(response.Message.Span);
            return new HistoryReport(other, hash.Hash, new Revision(hash.CompactRevision));
        }
        catch (Exception exception) when (
            exception is PeerUnreachableException or IOException or OperationCanceledException)
        {
            return null;
        }
    }
}
