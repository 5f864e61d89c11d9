using Keelson.Raft;
using Keelson.Store;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.KeysV2;

/// <summary>
/// Removes expired nodes, and frees the contents of deleted directories. The leader does this; followers do only what
/// is left undone for a while, since the leader might not serve the v2 API.
/// </summary>
internal sealed class KeysTidier(KeysStore keys, KeysWriter writer, ServedStore store, TimeProvider time)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);

    /// <summary>etcd 3.5, etcdserver/server.go: purges every 500 ms.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(500);

    /// <summary>The leader checks this many times as often as a follower.</summary>
    private const int LeaderLooks = 10;

    /// <summary>
    /// How often cluster time is recorded. Otherwise a restart would extend TTLs by the time since the last write.
    /// </summary>
    private static readonly TimeSpan RecordedTime = TimeSpan.FromSeconds(5);

    private int _looks;

    /// <summary>Runs until the node stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        TimeSpan pause = PauseMax;
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(pause, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                pause = await TidyAsync();
            }
            catch (StoreException)
            {
                // A snapshot from another member is being installed, or the node is stopping.
                pause = PauseMax;
            }
        }
    }

    /// <summary>Returns how long to wait before the next round.</summary>
    private async Task<TimeSpan> TidyAsync()
    {
        bool leads = store.Replica.Status.Role == RaftRole.Leader;
        if (!leads && ++_looks % LeaderLooks != 0)
        {
            return PauseMax;
        }

        if (await writer.TidyAsync())
        {
            return PauseMin;
        }

        if (!leads || keys.FindNextExpiry() is not { } next)
        {
            return PauseMax;
        }

        store.Engine.RecordTime(RecordedTime);
        return next < PauseMin ? PauseMin : next > PauseMax ? PauseMax : next;
    }
}
