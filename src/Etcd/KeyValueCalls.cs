using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>
/// The unary calls of <see cref="IKeyValueStore"/> that are the same for a server and for a store in the same process.
/// </summary>
internal abstract class KeyValueCalls
{
    private protected KeyValueCalls()
    {
    }

    public ValueTask<RpcResult<PutReply>> PutAsync(PutCommand command, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.Put, command, cancellationToken);

    public ValueTask<RpcResult<DeleteRangeReply>> DeleteRangeAsync(
        DeleteRangeCommand command, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.DeleteRange, command, cancellationToken);

    public ValueTask<RpcResult<TxnReply>> TxnAsync(TxnCommand command, CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.Txn, command, cancellationToken);

    public async ValueTask<RpcStatus> CompactAsync(Revision revision, CancellationToken cancellationToken) =>
        (await CallAsync(
            EtcdMethods.Compact, new CompactionRequest { Revision = revision.Value }, cancellationToken)).Status;

    public ValueTask<RpcResult<LeaseReply>> LeaseGrantAsync(
        LeaseId lease, long ttlSeconds, CancellationToken cancellationToken) =>
        CallAsync(
            EtcdMethods.LeaseGrant, new LeaseGrantRequest { ID = lease.Value, TTL = ttlSeconds }, cancellationToken);

    public async ValueTask<RpcStatus> LeaseRevokeAsync(LeaseId lease, CancellationToken cancellationToken) =>
        (await CallAsync(
            EtcdMethods.LeaseRevoke, new LeaseRevokeRequest { ID = lease.Value }, cancellationToken)).Status;

    public ValueTask<RpcResult<LeaseReply>> LeaseTimeToLiveAsync(
        LeaseId lease, bool withKeys, CancellationToken cancellationToken) =>
        CallAsync(
            EtcdMethods.LeaseTimeToLive,
            new LeaseTimeToLiveRequest { ID = lease.Value, Keys = withKeys },
            cancellationToken);

    public ValueTask<RpcResult<LeaseListReply>> LeaseLeasesAsync(CancellationToken cancellationToken) =>
        CallAsync(EtcdMethods.LeaseLeases, new LeaseLeasesRequest(), cancellationToken);

    private protected abstract ValueTask<RpcResult<TReply>> CallAsync<TCommand, TReply>(
        EtcdMethod<TCommand, TReply> method, TCommand command, CancellationToken cancellationToken)
        where TCommand : class
        where TReply : class;
}
