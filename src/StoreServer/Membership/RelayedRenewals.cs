using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Lets the leader renew a lease for a member that applies nothing, because its disk does not respond.
/// </summary>
internal sealed class RelayedRenewals(MemberEngine member, PeerNetwork network)
{
    /// <summary>Each costs the leader a connection.</summary>
    private const int RequestsMax = 32;

    private int _requests;

    /// <summary>Returns the response without its header; null if there is none.</summary>
    /// <param name="request">A LeaseKeepAliveRequest that its caller was permitted to make.</param>
    public async Task<LeaseKeepAliveResponse?> AskAsync(MemberId leader, byte[] request, CancellationToken timeout)
    {
        try
        {
            if (Interlocked.Increment(ref _requests) > RequestsMax)
            {
                return null;
            }

            PeerResponse response =
                await network.CallAsync(leader, new PeerRequest(PeerRequestKind.LeaseKeepAlive, request), timeout);
            return response.Status.IsOK ? LeaseKeepAliveResponse.Parser.ParseFrom(response.Message.Span) : null;
        }
        catch (Exception exception)
            when (exception is PeerUnreachableException or IOException or OperationCanceledException)
        {
            return null;
        }
        finally
        {
            Interlocked.Decrement(ref _requests);
        }
    }

    public async Task<PeerResponse> RespondAsync(PeerRequest request, CancellationToken timeout)
    {
        // With authentication, only conditional requests are applied.
        (RequestKind kind, ReadOnlyMemory<byte> message) = member.Engine.State.IsProtected
            ? (RequestKind.Conditional, ConditionalRequest.Of(RequestKind.LeaseKeepAlive, request.Message.Span))
            : (RequestKind.LeaseKeepAlive, request.Message);
        var body = new ProtoBuffer();
        RequestOutcome outcome = await member.Engine.ProposeAsync(
            kind, message, body, timeout: new ProposalTimeout(ProposalTimeout.Forever, timeout));
        return outcome.Error == StoreError.None
            ? new PeerResponse(RpcStatus.OK, default, body.WrittenMemory)
            : PeerResponse.Of(ErrorStatus.Of(outcome.Error));
    }
}
