using Keelson.Base.Codec;
using Keelson.Rpc;
using Keelson.Simulation.Cluster;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Replication;

namespace Keelson.Simulation.Users;

/// <summary>
/// A member's access control, with the production guard. It authorizes each write, and the log entry carries the
/// conditions under which the write was permitted.
/// </summary>
internal sealed class MemberAccess : IMemberEngine
{
    private const int TimeoutMilliseconds = 5_000;

    private readonly ClusterNode _node;
    private readonly UsersFault _fault;
    private readonly AccessGuard _guard;

    public MemberAccess(ClusterNode node, UsersFault fault)
    {
        _node = node;
        _fault = fault;
        _guard = new AccessGuard(this, new NoTokens(), trustsCertificates: true);
    }

    /// <summary>Only while the member runs.</summary>
    public StoreEngine Engine => _node.Engine ?? throw new StoreException(StoreError.Stopped);

    public Replica Replica => _node.Replica ?? throw new StoreException(StoreError.Stopped);

    public bool IsAvailable => _node is { IsServing: true, Machine.IsPaused: false };

    /// <summary>The users as this member has them now.</summary>
    public AccessState Read() => _guard.Read();

    /// <summary>A put by a user, as the server's handler makes it.</summary>
    public async Task<RpcStatus> PutAsync(string user, byte[] request)
    {
        var call = new AuthorizedCall(new UserCall(user));
        if (!_guard.NeedsAuthorization(call))
        {
            return await ProposeAsync(RequestKind.Put, request);
        }

        RpcStatus status = _fault == UsersFault.AsksNobody
            ? RpcStatus.OK
            : await _guard.AuthorizeAsync(call, AccessRules.Of("/etcdserverpb.KV/Put"), request);
        return status.IsOK
            ? await ProposeAsync(RequestKind.Conditional, Condition(call, request))
            : status;
    }

    /// <summary>Also how the administrator's changes reach the log.</summary>
    public async Task<RpcStatus> ProposeAsync(RequestKind kind, byte[] request)
    {
        var timeout = new ProposalTimeout(TimeoutMilliseconds, CancellationToken.None);
        RequestOutcome outcome = await Engine.ProposeAsync(
            kind, request, new ProtoBuffer(), ContinuesOn.ApplyThread, timeout);
        return ErrorStatus.Of(outcome.Error);
    }

    private byte[] Condition(IPermittedCall call, byte[] request) => _fault == UsersFault.None
        ? call.Condition(RequestKind.Put, request)
        : ConditionalRequest.Of(RequestKind.Put, request);
}
