using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.Storage;

/// <summary>
/// Leases for objects that expire, such as events. A lease per object would cost the store too much, so objects that
/// expire at about the same time share one (apiserver, pkg/storage/etcd3/lease_manager.go).
/// </summary>
internal sealed class SharedLeases(IKeyValueStore store, TimeProvider time)
{
    /// <summary>All objects of a lease expire as one change, so their number is limited.</summary>
    public const int ObjectsMax = 1000;

    /// <summary>
    /// How much longer than its objects a lease may last: a twentieth of their time to live, but no more than this.
    /// </summary>
    private static readonly TimeSpan SlackMax = TimeSpan.FromMinutes(1);
    private const int SlackDivisor = 20;

    private readonly Lock _lock = new();
    private Task<RpcResult<LeaseReply>>? _grant;
    private TimeSpan _granted;
    private long _requestedAt;
    private int _objects;

    /// <summary>Returns a lease for one more object.</summary>
    /// <param name="ttl">
    /// The object's time to live, in whole seconds. The lease lasts that long or slightly longer.
    /// </param>
    /// <param name="cancellation">Stops waiting; other callers still get the lease.</param>
    public async ValueTask<ApiResult<LeaseReply>> TakeAsync(TimeSpan ttl, CancellationToken cancellation)
    {
        Task<RpcResult<LeaseReply>> grant = Choose(ttl);
        RpcResult<LeaseReply> lease = await grant.WaitAsync(cancellation);
        if (lease.IsOK)
        {
            return lease.Value;
        }

        Forget(grant);
        return StorageErrors.Of(lease.Status);
    }

    /// <summary>The store has lost the lease; the next object gets a new one.</summary>
    public void Forget() => Forget(_grant);

    private Task<RpcResult<LeaseReply>> Choose(TimeSpan ttl)
    {
        TimeSpan slack = ttl / SlackDivisor < SlackMax ? ttl / SlackDivisor : SlackMax;
        lock (_lock)
        {
            TimeSpan left = _granted - time.GetElapsedTime(_requestedAt);
            if (_grant is null || _objects == ObjectsMax || left < ttl || left > ttl + slack)
            {
                // Leases have whole seconds. This clock starts before the store's, so no lease expires early.
                _granted = TimeSpan.FromSeconds(Math.Floor((ttl + slack).TotalSeconds));
                _requestedAt = time.GetTimestamp();
                _objects = 0;
                // Not the first caller's token: other callers wait for the same grant.
                _grant = store.LeaseGrantAsync(default, (long)_granted.TotalSeconds, CancellationToken.None).AsTask();
            }

            _objects++;
            return _grant;
        }
    }

    private void Forget(Task<RpcResult<LeaseReply>>? grant)
    {
        lock (_lock)
        {
            if (_grant == grant)
            {
                _grant = null;
            }
        }
    }
}
