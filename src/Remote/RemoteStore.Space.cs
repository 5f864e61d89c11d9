using Keelson.Remote.Calls;
using Keelson.Store;
using Keelson.Store.Host.Threads;
using Keelson.Store.Requests;

namespace Keelson.Remote;

// How full the servers' store is, for the caches and hubs that must not fill it.
public sealed partial class RemoteStore : IMeasuredStore
{
    // The fields of a StatusResponse.
    private const int UsedField = 9;
    private const int QuotaField = 12;

    async ValueTask<StoreSpace> IMeasuredStore.MeasureAsync()
    {
        await CallerThread.LeaveAsync();
        ServerSizes status = await ReadStatusAsync();
        return status.IsComplete
            ? status.ToSpace()
            : status.Or(await _servers.Current.Metrics.ReadAsync(needsUse: status.UsedBytes is null)).ToSpace();
    }

    private async ValueTask<ServerSizes> ReadStatusAsync()
    {
        try
        {
            byte[] status = await _servers.CallAsync(
                new RemoteCall(RemoteMethods.Status, [], IsRepeatable: true), CancellationToken.None);
            long quota = ResponseDecoder.Number(status, QuotaField);
            // Before 3.6, etcd does not report its quota here.
            return new ServerSizes(ResponseDecoder.Number(status, UsedField), quota == 0 ? null : quota);
        }
        catch (StoreException refused) when (refused.Error is StoreError.PermissionDenied or StoreError.Unknown)
        {
            // Some releases of etcd tell their status only to root. The metrics have the same numbers.
            return default;
        }
    }
}
