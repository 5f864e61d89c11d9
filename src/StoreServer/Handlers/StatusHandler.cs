using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>Reports this member's status.</summary>
internal static class StatusHandler
{
    /// <summary>Clients divide by the size, since etcd's file is never empty.</summary>
    private const long SizeMin = 4096;

    public static RpcResult<StatusResponse> Respond(ServedStore store)
    {
        StoreState state = store.Engine.State;
        ReplicaStatus replica = store.Replica.Status;
        var response = new StatusResponse
        {
            Header = store.MessageHeader(),
            Version = EtcdVersion.Server,
            DbSize = Math.Max(store.Engine.BytesOnDisk, SizeMin),
            DbSizeInUse = Math.Max(store.Engine.BytesInUse, SizeMin),
            Leader = replica.Leader.Value,
            // The two are read at different moments, and the applied index must never appear to be ahead.
            RaftIndex = (ulong)Math.Max(store.Replica.Committed.Value, state.AppliedIndex.Value),
            RaftAppliedIndex = (ulong)state.AppliedIndex.Value,
            RaftTerm = (ulong)replica.Term.Value,
            IsLearner = store.Cluster.IsLearner,
            StorageVersion = store.Cluster.StorageVersion,
            DbSizeQuota = store.Quota.Bytes,
            DowngradeInfo = store.Cluster.DowngradeTarget is { } target
                ? new DowngradeInfo { Enabled = true, TargetVersion = target }
                : new DowngradeInfo(),
        };
        if (replica.Leader.Value == 0)
        {
            response.Errors.Add("etcdserver: no leader");
        }

        // etcd prints its alarm messages with Go's protobuf text format, which ends in a space.
        response.Errors.AddRange(store.ReadAlarms().Select(alarm =>
            $"memberID:{alarm.MemberID} alarm:{(alarm.Alarm == AlarmType.Nospace ? "NOSPACE" : "CORRUPT")} "));
        // Tools for etcd take any error for a failed member, so only a master's store names the disks of others.
        response.Errors.AddRange(store.Cluster.Roster.LowDisks
            .Where(id => store.Options.IsUnattended && id != store.Identity.Member)
            .Select(static id => $"memberID:{id.Value} disk:LOW "));
        response.Errors.AddRange(ListDiskErrors(store).Select(word => $"memberID:{response.Header.MemberId} {word} "));
        response.Errors.AddRange(
            store.Cluster.Roster.LossKeepers.Select(static id => $"memberID:{id.Value} writes:LOST "));
        return response;
    }

    private static IEnumerable<string> ListDiskErrors(ServedStore store)
    {
        if (store.Engine.Damage.First is not null)
        {
            yield return "disk:DAMAGED";
        }

        if (store.Disk.IsLow || store.Disk.IsFull)
        {
            yield return "disk:LOW";
        }

        if (store.Disk.IsStalled)
        {
            yield return "disk:STALLED";
        }
        else if (store.Replica.Latency.IsSlow && store.Options.IsUnattended)
        {
            // Tools for etcd take any error for a failed member, so only a master's store says this.
            yield return "disk:SLOW";
        }
    }
}
