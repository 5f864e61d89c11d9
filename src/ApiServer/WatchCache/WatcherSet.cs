namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The watchers of a scope. Thousands of them, as all nodes are of EndpointSlices, are woken in slices: other requests
/// then do not queue behind the sends, and a burst of events leaves in one send for each watcher.
/// </summary>
internal sealed class WatcherSet
{
    /// <summary>Up to this many watchers are woken at once.</summary>
    public const int SliceSize = 256;

    /// <summary>How much longer a slice pauses than it had to wait in the thread pool's queue.</summary>
    private const int BackoffFactor = 4;

    public static readonly TimeSpan SlicePeriod = TimeSpan.FromMilliseconds(25);

    /// <summary>Slices grow if the last watcher would otherwise be woken later than this.</summary>
    public static readonly TimeSpan SweepMax = TimeSpan.FromSeconds(4);

    /// <summary>After a longer pause, the slice that keeps to <see cref="SweepMax"/> would be a burst.</summary>
    private static readonly TimeSpan BackoffMax = TimeSpan.FromMilliseconds(150);

    private readonly Lock _lock = new();
    private readonly HashSet<WatchSignal> _remote = [];

    /// <summary>The controllers and the scheduler in this process, which never wait for a slice.</summary>
    private readonly HashSet<WatchSignal> _local = [];

    private bool _isSweeping;
    private bool _isWanted;

    public void Add(WatchSignal watcher)
    {
        lock (_lock)
        {
            (watcher.IsRemote ? _remote : _local).Add(watcher);
        }
    }

    /// <returns>How many are left.</returns>
    public int Remove(WatchSignal watcher)
    {
        lock (_lock)
        {
            (watcher.IsRemote ? _remote : _local).Remove(watcher);
            return _remote.Count + _local.Count;
        }
    }

    public void Wake(TimeProvider time)
    {
        lock (_lock)
        {
            Wake(_local);
            if (_remote.Count <= SliceSize)
            {
                Wake(_remote);
                return;
            }

            _isWanted = true;
            if (!_isSweeping)
            {
                _ = SweepWhileWantedAsync(time);
            }
        }
    }

    private static void Wake(HashSet<WatchSignal> watchers)
    {
        foreach (WatchSignal watcher in watchers)
        {
            watcher.Wake();
        }
    }

    private static async Task SweepAsync(WatchSignal[] watchers, int size, TimeProvider time)
    {
        long began = time.GetTimestamp();
        for (int next = 0; next < watchers.Length;)
        {
            int due = (int)(watchers.Length * Math.Min(1, time.GetElapsedTime(began) / SweepMax));
            for (int end = Math.Min(watchers.Length, Math.Max(next + size, due)); next < end; next++)
            {
                watchers[next].Wake();
            }

            await PauseAsync(time);
        }
    }

    /// <summary>
    /// Sweeps take whatever CPU time is left, so the queue grows until they slow down. They do so early, because a
    /// write waits in it several times. A busy server then makes fewer sends with more events each.
    /// </summary>
    private static async Task PauseAsync(TimeProvider time)
    {
        await Task.Delay(SlicePeriod, time);
        // Timers pass the queued requests.
        long queuedAt = time.GetTimestamp();
        await Task.Yield();
        TimeSpan backoff = BackoffFactor * time.GetElapsedTime(queuedAt);
        await Task.Delay(backoff < BackoffMax ? backoff : BackoffMax, time);
    }

    /// <summary>While events keep coming, sweeps go at half the pace.</summary>
    private async Task SweepWhileWantedAsync(TimeProvider time)
    {
        for (int size = SliceSize; BeginSweep() is { } watchers; size = SliceSize / 2)
        {
            await SweepAsync(watchers, size, time);
        }
    }

    private WatchSignal[]? BeginSweep()
    {
        lock (_lock)
        {
            (_isSweeping, _isWanted) = (_isWanted, false);
            return _isSweeping ? [.. _remote] : null;
        }
    }
}
