using System.Diagnostics;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>The store's refusals as etcd's clients expect them: they match on text and code.</summary>
internal static class ErrorStatus
{
    /// <summary>
    /// The error for requests that were pending when the store failed: they may have been applied, and this node stops.
    /// etcd's process ends in this case (etcd 3.5, raft.go: "failed to save Raft hard state and entries"), which
    /// clients also see as Unavailable.
    /// </summary>
    public const StoreError OfFailedStore = StoreError.Stopped;

    public static RpcStatus Of(StoreError error) => error switch
    {
        StoreError.None => RpcStatus.OK,
        StoreError.Malformed => RpcStatus.MalformedRequest,
        StoreError.EmptyKey => EtcdErrors.KeyIsEmpty,
        StoreError.KeyNotFound => EtcdErrors.KeyNotFound,
        StoreError.ValueProvided => EtcdErrors.ValueProvided,
        StoreError.LeaseProvided => EtcdErrors.LeaseProvided,
        StoreError.TooManyOperations => EtcdErrors.TooManyOperations,
        StoreError.DuplicateKey => EtcdErrors.DuplicateKey,
        StoreError.InvalidSortOption => EtcdErrors.InvalidSortOption,
        StoreError.Compacted => EtcdErrors.Compacted,
        StoreError.FutureRevision => EtcdErrors.FutureRevision,
        StoreError.LeaseNotFound => EtcdErrors.LeaseNotFound,
        StoreError.LeaseExists => EtcdErrors.LeaseExists,
        StoreError.LeaseTtlTooLarge => EtcdErrors.LeaseTtlTooLarge,
        StoreError.NoSpace => EtcdErrors.NoSpace,
        StoreError.Corrupt => EtcdErrors.Corrupt,
        StoreError.RequestTooLarge => EtcdErrors.RequestTooLarge,
        // The real size is unknown: the response was abandoned when it passed the limit.
        StoreError.AnswerTooLarge => RpcStatus.MessageTooLarge(int.MaxValue + 1L),
        StoreError.TooManyRequests => EtcdErrors.TooManyRequests,
        StoreError.Stopped => EtcdErrors.ServerStopped,
        StoreError.TimedOut => EtcdErrors.RequestTimedOut,
        StoreError.Canceled => EtcdErrors.RequestCanceled,
        // Users and roles are the only settings that client requests are conditional on.
        StoreError.ConditionFailed => EtcdErrors.AuthRevisionOld,
        StoreError.PermissionDenied or StoreError.ReadOnly => EtcdErrors.PermissionDenied,
        StoreError.Unknown => new RpcStatus(StatusCode.Unknown, "unknown error"),
        _ => throw new UnreachableException($"store error {error} has no status"),
    };

    /// <summary>The status of a request that needed the leader; timeouts have different causes.</summary>
    public static RpcStatus Of(StoreError error, RequestKind kind, Replica replica) => error switch
    {
        StoreError.TimedOut when kind == RequestKind.LeaseKeepAlive => OfLeaseTimeout(replica),
        StoreError.TimedOut => replica.FindTimeoutCause() switch
        {
            // etcd has not proposed it by then, and returns the context's error (raft/node.go: stepWait).
            TimeoutCause.NoLeader => RpcStatus.DeadlineExceeded,
            TimeoutCause.LeaderFailure => EtcdErrors.TimedOutLeaderFailure,
            TimeoutCause.ConnectionLost => EtcdErrors.TimedOutConnectionLost,
            _ => EtcdErrors.RequestTimedOut,
        },
        _ => Of(error),
    };

    /// <summary>etcd keeps leases on the leader, so lease calls wait for one (v3_server.go, waitLeader).</summary>
    public static RpcStatus OfLeaseTimeout(Replica replica) =>
        replica.Status.Leader.Value == 0 ? EtcdErrors.NoLeader : EtcdErrors.RequestTimedOut;
}
