using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Renews leases through the log. If that stalls, a renewal is answered all the same, because its client would give the
/// lease up: by the leader, or on a stalled leader with the time that is left, which then stands still.
/// </summary>
internal sealed class LeaseRenewals(ServedStore store)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    /// <param name="request">Must stay unchanged, since it may reach the log after this has returned.</param>
    public async ValueTask<RpcStatus> RenewAsync(RpcCall call, LeaseId lease, byte[] request, IMessageWriter responses)
    {
        ProtoBuffer response = store.Buffers.Rent();
        Task<RpcStatus> renewing = store.ProposeAsync(call, RequestKind.LeaseKeepAlive, request, response).AsTask();
        while (!await EndsSoonAsync(renewing))
        {
            if (await FindResponseAsync(lease, request) is { } found && !renewing.IsCompleted)
            {
                // The buffer is not returned, because the renewal may still write into it.
                found.Header = store.MessageHeader();
                found.WriteTo(responses.Begin());
                return RpcStatus.OK;
            }
        }

        RpcStatus status = await renewing;
        if (status == EtcdErrors.NoSpace && await AskLeaderAsync(request) is { } relayed)
        {
            relayed.Header = store.MessageHeader();
            relayed.WriteTo(response);
            status = RpcStatus.OK;
        }

        responses.Begin().Write(response.Written);
        store.Buffers.Return(response);
        return status;
    }

    private static async ValueTask<bool> EndsSoonAsync(Task task)
    {
        // The result tells of a timeout, and the caller awaits the task itself.
        await task.WaitAsync(Patience).IgnoreFailure();
        return task.IsCompleted;
    }

    private async Task<LeaseKeepAliveResponse?> FindResponseAsync(LeaseId lease, byte[] request)
    {
        if (store.Replica.Status.Leader == store.Identity.Member)
        {
            return await FindRemainderAsync(lease);
        }

        bool isSlow = store.Disk.Calls.LongestWait >= 2 * Patience || store.Engine.Apply.HoldsBatches;
        return isSlow || store.Disk.IsLow || store.Disk.IsFull ? await AskLeaderAsync(request) : null;
    }

    private async Task<LeaseKeepAliveResponse?> AskLeaderAsync(byte[] request)
    {
        MemberId leader = store.Replica.Status.Leader;
        if (leader.Value == 0 || leader == store.Identity.Member)
        {
            return null;
        }

        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(store.Options.ElectionMilliseconds));
        return await store.Cluster.Service.Renewals.AskAsync(leader, request, timeout.Token);
    }

    /// <summary>Cluster time never runs faster than real time, so the lease lasts at least this long.</summary>
    private async Task<LeaseKeepAliveResponse?> FindRemainderAsync(LeaseId lease)
    {
        StoreEngine engine = store.Engine;
        if (!engine.IsTimeStopped)
        {
            return null;
        }

        // Another leader may have ended the lease.
        Task<StoreError> confirming = store.ReadAsync().AsTask();
        if (!await EndsSoonAsync(confirming) || await confirming != StoreError.None
            || !engine.TryGetLease(lease, keys: null, out Store.Host.Engine.LeaseStatus status))
        {
            return null;
        }

        long seconds = status.RemainingMilliseconds / TimeSpan.MillisecondsPerSecond;
        return seconds > 0 ? new LeaseKeepAliveResponse { ID = lease.Value, TTL = seconds } : null;
    }
}
