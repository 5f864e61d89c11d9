using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Membership changes, requested from any member and made by the leader, which alone knows the replication progress.
/// The response is always a <see cref="MemberAddResponse"/>, which has all the fields, without a header.
/// </summary>
internal sealed class MemberService(MemberEngine member, MemberChanges changes, PeerNetwork network)
{
    public required NodeIdentity Identity { get; init; }

    /// <summary>Handles requests for the hash of this member's revision history.</summary>
    public required HistoryComparison History { get; init; }

    /// <inheritdoc cref="MemberUrlChange.MayShareUrls"/>
    public bool MayShareUrls { get; init; }

    /// <inheritdoc cref="Options.StoreServerOptions.ReplacesMembers"/>
    public bool ReplacesMembers { get; init; }

    /// <inheritdoc cref="Options.StoreServerOptions.RespondAsMachine"/>
    public Func<string, CancellationToken, Task<byte[]?>>? RespondAsMachine { get; init; }

    /// <summary>Returns what this member tells about itself.</summary>
    public required Func<MemberReport> Report { get; init; }

    public RelayedRenewals Renewals { get; } = new(member, network);

    /// <summary>How long a change may take, the search for a leader included.</summary>
    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>
    /// Makes a change through the current leader. When it completes, this member's state shows the change, unless this
    /// member was removed.
    /// </summary>
    public async Task<RpcResult<MemberAddResponse>> ChangeAsync(
        PeerRequestKind kind, IMessage message, CancellationToken aborted)
    {
        var request = new PeerRequest(kind, message.ToByteArray());
        using var timeout = new Deadline(RequestTimeout, changes.Time, aborted);
        try
        {
            PeerResponse response = await AskLeaderAsync(request, timeout.Token);
            while (response.Status == EtcdErrors.NotLeader)
            {
                await Task.Delay(RetryDelays.WithinRequest, changes.Time, timeout.Token);
                response = await AskLeaderAsync(request, timeout.Token);
            }

            if (!response.Status.IsOK)
            {
                return response.Status;
            }

            var reply = MemberAddResponse.Parser.ParseFrom(response.Message.Span);
            await FollowAsync(reply, response.Index, timeout.Token);
            return reply;
        }
        catch (OperationCanceledException)
        {
            return aborted.IsCancellationRequested ? EtcdErrors.RequestCanceled : EtcdErrors.RequestTimedOut;
        }
        catch (StoreException exception)
        {
            return ErrorStatus.Of(exception.Error);
        }
    }

    /// <summary>The members, as this one knows them.</summary>
    public IReadOnlyList<Member> List() => MemberRoster.Read(member.Engine).Members;

    /// <summary>Whether this member is that one, or has a connection to it.</summary>
    public bool Reaches(Member other) =>
        other.ID == Identity.Member.Value || network.ConnectedTo(new MemberId(other.ID)) is not null;

    /// <summary>Responds to another member, or to an unknown peer that wants to become one.</summary>
    public async Task<PeerResponse> RespondAsync(
        PeerHello hello, PeerRequest request, CancellationToken cancellationToken)
    {
        using var timeout = new Deadline(RequestTimeout, changes.Time, cancellationToken);
        try
        {
            return request.Kind switch
            {
                _ when MemberReportCodec.IsRequest(request) => await ReportAsync(),
                PeerRequestKind.MemberList => ListMembers(),
                PeerRequestKind.Machine => await MachineRequests.RespondAsync(RespondAsMachine, request, timeout.Token),
                _ when hello.Cluster != Identity.Cluster => PeerResponse.Of(EtcdErrors.ClusterIdMismatch),
                PeerRequestKind.HistoryHash => await History.RespondAsync(request, timeout.Token),
                PeerRequestKind.RecentHash => History.RespondWithRecent(request),
                PeerRequestKind.LeaseKeepAlive => await Renewals.RespondAsync(request, timeout.Token),
                PeerRequestKind.MemberReplace => await ReplaceAsync(hello.From, request, timeout.Token),
                _ => await MakeAsync(request, timeout.Token),
            };
        }
        catch (InvalidProtocolBufferException)
        {
            return PeerResponse.Of(RpcStatus.MalformedRequest);
        }
        catch (StoreException exception)
        {
            return PeerResponse.Of(ErrorStatus.Of(exception.Error));
        }
        catch (OperationCanceledException)
        {
            return PeerResponse.Of(EtcdErrors.RequestTimedOut);
        }
    }

    private async Task<PeerResponse> AskLeaderAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        ReplicaStatus status = member.Replica.Status;
        if (status.Role == Raft.RaftRole.Leader)
        {
            return await MakeAsync(request, cancellationToken);
        }

        try
        {
            return status.Leader.Value == 0
                ? PeerResponse.Of(EtcdErrors.NotLeader)
                : await network.CallAsync(status.Leader, request, cancellationToken);
        }
        catch (PeerUnreachableException)
        {
            return PeerResponse.Of(EtcdErrors.NotLeader);
        }
        catch (IOException)
        {
            // The change may have been made, so the request is not repeated.
            return PeerResponse.Of(EtcdErrors.TimedOutConnectionLost);
        }
    }

    private async Task<PeerResponse> MakeAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        RpcResult<IMemberChange> change = MemberRequests.Read(request, changes.Time.GetUtcNow());
        if (!change.IsOK)
        {
            return PeerResponse.Of(change.Status);
        }

        RpcResult<MemberRoster> result = await changes.MakeAsync(
            change.Value is MemberUrlChange move ? move with { MayShareUrls = MayShareUrls } : change.Value,
            cancellationToken);
        if (!result.IsOK)
        {
            return PeerResponse.Of(result.Status);
        }

        var response = new MemberAddResponse();
        response.Members.AddRange(result.Value.Members);
        response.Member = change.Value is MemberAddition addition ? result.Value.Find(addition.Id) : null;
        return new PeerResponse(RpcStatus.OK, result.Value.Seen, response.ToByteArray());
    }

    /// <summary>
    /// The requester must listen at the member's address. So a second process with a living member's flags cannot evict
    /// it, not even while that member restarts.
    /// </summary>
    private async Task<PeerResponse> ReplaceAsync(MemberId successor, PeerRequest request, CancellationToken timeout)
    {
        var old = new MemberId(MemberRemoveRequest.Parser.ParseFrom(request.Message.Span).ID);
        if (member.Replica.Status.Role != Raft.RaftRole.Leader)
        {
            return PeerResponse.Of(EtcdErrors.NotLeader);
        }

        if (!ReplacesMembers)
        {
            return PeerResponse.Of(MemberReplacement.IsOff);
        }

        return PeerResponse.Of(await network.HasTakenAddressAsync(successor, old, timeout)
            ? (await changes.MakeAsync(new MemberReplacement(old, successor), timeout)).Status
            : MemberReplacement.IsAlive);
    }

    /// <summary>A leader that was paused or cut off must not speak for the majority, so it asks that first.</summary>
    private async Task<PeerResponse> ReportAsync()
    {
        bool leads = member.Running is { Status: { Role: Raft.RaftRole.Leader } before } replica
            && await replica.ReadAsync() == StoreError.None && replica.Status.Term == before.Term;
        return MemberReportCodec.Encode(Report() with { Leads = leads });
    }

    private PeerResponse ListMembers()
    {
        var roster = MemberRoster.Read(member.Engine);
        var response = new MemberListResponse
        {
            Header = new ResponseHeader { ClusterId = Identity.Cluster.Value, MemberId = Identity.Member.Value },
        };
        response.Members.AddRange(roster.Members);
        return new PeerResponse(RpcStatus.OK, roster.Seen, response.ToByteArray());
    }

    /// <summary>Waits until this member has applied the change, so that its next reads show it.</summary>
    private async Task FollowAsync(MemberAddResponse response, LogIndex index, CancellationToken cancellationToken)
    {
        if (response.Members.Any(each => each.ID == Identity.Member.Value))
        {
            await changes.ReadRosterAsync(index, cancellationToken);
        }
    }
}
