using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;
using static Keelson.Etcd.DowngradeRequest.Types;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// Validates, enables and cancels a downgrade to an older etcd. While it is enabled, the cluster has that version, and
/// writes backups and, when it stops, data files in that version's format.
/// </summary>
internal static class DowngradeHandler
{
    public static async ValueTask<RpcResult<DowngradeResponse>> RespondAsync(
        ServedStore store, DowngradeRequest request)
    {
        if (!Enum.IsDefined(request.Action))
        {
            return new RpcStatus(StatusCode.Unknown, "etcdserver: unknown method");
        }

        StoreError error = await store.ReadAsync();
        if (error != StoreError.None)
        {
            return ErrorStatus.Of(error);
        }

        var roster = MemberRoster.Read(store.Engine);
        RpcStatus status = Validate(request, roster);
        if (status.IsOK && request.Action != DowngradeAction.Validate)
        {
            status = await SetAsync(
                store, request.Action == DowngradeAction.Enable ? $"{DowngradeRules.Read(request.Version)}.0" : null);
        }

        return status.IsOK
            ? new DowngradeResponse
            {
                Header = store.MessageHeader(),
                Version = $"{DowngradeRules.Read(roster.ClusterVersion)}",
            }
            : status;
    }

    private static RpcStatus Validate(DowngradeRequest request, MemberRoster roster)
    {
        if (request.Action == DowngradeAction.Cancel)
        {
            return roster.DowngradeTarget is null ? EtcdErrors.NoDowngradeInProgress : RpcStatus.OK;
        }

        RpcStatus status = DowngradeRules.Validate(request.Version, roster.ClusterVersion, EtcdVersion.OldestFormat);
        return status.IsOK && roster.DowngradeTarget is not null ? EtcdErrors.DowngradeInProgress : status;
    }

    private static async ValueTask<RpcStatus> SetAsync(ServedStore store, string? target)
    {
        var settings = new ProtoBuffer();
        MemberRecord.WriteDowngrade(settings, target);
        StoreError error = (await store.ProposeAsync(RequestKind.Settings, settings.WrittenMemory, body: null)).Error;
        return ErrorStatus.Of(error, RequestKind.Settings, store.Replica);
    }
}
