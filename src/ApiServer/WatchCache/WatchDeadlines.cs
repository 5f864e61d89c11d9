namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Wakes watches for their bookmarks and timeouts. They are sorted by second, so a tick visits only those that are due.
/// </summary>
internal sealed class WatchDeadlines
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, HashSet<WatchSignal>> _bySecond = [];

    /// <summary>Replaces a watch's deadline; called by the watch only.</summary>
    /// <param name="due">In the watch cache's milliseconds; null for none.</param>
    public void Set(WatchSignal watcher, long? due)
    {
        if (watcher.Due == due)
        {
            return;
        }

        lock (_lock)
        {
            if (watcher.Due / 1000 is { } former && _bySecond[former].Remove(watcher) && _bySecond[former].Count == 0)
            {
                _bySecond.Remove(former);
            }

            watcher.Due = due;
            if (due / 1000 is { } second)
            {
                (_bySecond.GetValueOrDefault(second) ?? (_bySecond[second] = [])).Add(watcher);
            }
        }
    }

    public void WakeDue(long now)
    {
        WatchSignal[] due;
        lock (_lock)
        {
            due =
            [
                .. _bySecond.TakeWhile(second => second.Key <= now / 1000).SelectMany(static second => second.Value)
                    .Where(watcher => watcher.Due <= now),
            ];
        }

        // What a connection's watches write in a row leaves in one send.
        Array.Sort(due, static (one, other) => one.Port.CompareTo(other.Port));
        Array.ForEach(due, static watcher => watcher.Wake());
    }
}
