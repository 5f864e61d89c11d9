using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>What is left of a lease. One that is gone is no error: its TTL is -1.</summary>
internal static class LeaseTimeToLiveHandler
{
    private const long ExpiredTtl = -1;
    private const long MillisecondsPerSecond = 1000;

    public static async ValueTask<RpcResult<LeaseTimeToLiveResponse>> RespondAsync(
        ServedStore store, RpcCall call, LeaseTimeToLiveRequest request)
    {
        StoreError error = await store.ReadAsync();
        if (error != StoreError.None)
        {
            return error == StoreError.TimedOut
                ? ErrorStatus.OfLeaseTimeout(store.Replica)
                : ErrorStatus.Of(error);
        }

        List<byte[]>? keys = request.Keys ? [] : null;
        var response = new LeaseTimeToLiveResponse { ID = request.ID, TTL = ExpiredTtl };
        if (store.Engine.TryGetLease(new LeaseId(request.ID), keys, out Store.Host.Engine.LeaseStatus lease))
        {
            response.TTL = lease.RemainingMilliseconds / MillisecondsPerSecond;
            response.GrantedTTL = lease.GrantedSeconds;
            response.Keys.AddRange((keys ?? []).Select(key => ByteString.CopyFrom(key)));
        }

        response.Header = store.MessageHeader();
        // Other clients may have attached keys to the lease since the call was permitted.
        return !store.MaySee(call) ? EtcdErrors.AuthRevisionOld
            : ServedStore.MayRead(call, keys ?? []) ? response
            : EtcdErrors.PermissionDenied;
    }
}
