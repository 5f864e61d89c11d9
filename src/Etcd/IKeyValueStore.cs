using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>
/// etcd's API for keys, watches and leases. The store is a server (<see cref="Client.EtcdClient"/>) or runs in the same
/// process. Errors have etcd's codes and texts (<see cref="EtcdErrors"/>). A write that fails with Unavailable,
/// DeadlineExceeded or Canceled may have been executed.
/// </summary>
internal interface IKeyValueStore
{
    ValueTask<RpcResult<RangeReply>> RangeAsync(RangeCommand command, CancellationToken cancellationToken);

    ValueTask<RpcResult<PutReply>> PutAsync(PutCommand command, CancellationToken cancellationToken);

    ValueTask<RpcResult<DeleteRangeReply>> DeleteRangeAsync(
        DeleteRangeCommand command, CancellationToken cancellationToken);

    ValueTask<RpcResult<TxnReply>> TxnAsync(TxnCommand command, CancellationToken cancellationToken);

    /// <summary>
    /// Compacts the revision history: revisions before <paramref name="revision"/> can no longer be read.
    /// </summary>
    ValueTask<RpcStatus> CompactAsync(Revision revision, CancellationToken cancellationToken);

    /// <summary>
    /// Returns all changes in the range, in order and without gaps. The last reply has <see cref="WatchReply.End"/>. A
    /// watch does not reconnect: to continue, start a new one after the last revision that was received.
    /// </summary>
    IAsyncEnumerable<WatchReply> WatchAsync(WatchCommand command, CancellationToken cancellationToken);

    /// <summary>Creates a lease. If its ID is 0, the server chooses one.</summary>
    ValueTask<RpcResult<LeaseReply>> LeaseGrantAsync(
        LeaseId lease, long ttlSeconds, CancellationToken cancellationToken);

    ValueTask<RpcStatus> LeaseRevokeAsync(LeaseId lease, CancellationToken cancellationToken);

    /// <summary>Renews the lease once.</summary>
    ValueTask<RpcResult<LeaseReply>> LeaseKeepAliveAsync(LeaseId lease, CancellationToken cancellationToken);

    ValueTask<RpcResult<LeaseReply>> LeaseTimeToLiveAsync(
        LeaseId lease, bool withKeys, CancellationToken cancellationToken);

    ValueTask<RpcResult<LeaseListReply>> LeaseLeasesAsync(CancellationToken cancellationToken);
}
