namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The watchers of a scope. Thousands of them, as all nodes are of EndpointSlices, are woken in slices: other requests
/// then do not queue behind the sends, and a burst of events leaves in one send for each watcher.
/// </summary>
internal sealed class WatcherSet
{
    /// <summary>Up to this many watchers are woken at once.</summary>
    public const int SliceSize = 256;

    public static readonly TimeSpan SlicePeriod = TimeSpan.FromMilliseconds(25);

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
                _ = SweepAsync(time);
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

    /// <summary>While events keep coming, sweeps go at half the pace.</summary>
    private async Task SweepAsync(TimeProvider time)
    {
        for (int size = SliceSize; BeginSweep() is { } watchers; size = SliceSize / 2)
        {
            foreach (WatchSignal[] slice in watchers.Chunk(size))
            {
                Array.ForEach(slice, static watcher => watcher.Wake());
                await Task.Delay(SlicePeriod, time);
            }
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
