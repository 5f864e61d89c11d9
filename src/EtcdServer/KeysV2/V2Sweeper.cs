using Keelson.Base.Tasks;
using Keelson.Raft;
using Keelson.Store;
using Keelson.StoreServer.Serving;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// Removes expired nodes, and frees the contents of deleted directories. The leader does this; followers do only what
/// is left undone for a while, since the leader might not serve the v2 API.
/// </summary>
internal sealed class V2Sweeper(V2Store keys, V2Writer writer, ServedStore store, TimeProvider time)
{
    private static readonly TimeSpan DelayMin = TimeSpan.FromMilliseconds(10);

    /// <summary>etcd 3.5, etcdserver/server.go: purges every 500 ms.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(500);

    /// <summary>The leader checks this many times as often as a follower.</summary>
    private const int LeaderChecks = 10;

    /// <summary>
    /// How often cluster time is recorded. Otherwise a restart would extend TTLs by the time since the last write.
    /// </summary>
    private static readonly TimeSpan RecordTimeInterval = TimeSpan.FromSeconds(5);

    private int _checks;

    /// <summary>Runs until the node stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        TimeSpan delay = DelayMax;
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(delay, time, stopping).IgnoreCancellation();
            try
            {
                delay = await SweepAsync();
            }
            catch (StoreException)
            {
                // A snapshot from another member is being installed, or the node is stopping.
                delay = DelayMax;
            }
        }
    }

    /// <summary>Returns how long to wait before the next round.</summary>
    private async Task<TimeSpan> SweepAsync()
    {
        bool leads = store.Replica.Status.Role == RaftRole.Leader;
        if (!leads && ++_checks % LeaderChecks != 0)
        {
            return DelayMax;
        }

        if (await writer.SweepAsync())
        {
            return DelayMin;
        }

        if (!leads || keys.FindNextExpiry() is not { } next)
        {
            return DelayMax;
        }

        store.Engine.RecordTime(RecordTimeInterval);
        return next < DelayMin ? DelayMin : next > DelayMax ? DelayMax : next;
    }
}
