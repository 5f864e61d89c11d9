using System.Collections.Concurrent;
using Keelson.Client.Caches;

namespace Keelson.Testing.Clocks;

/// <summary>The last bookmark that each open watch has handled.</summary>
internal sealed class WatchProgress
{
    private readonly ConcurrentDictionary<VersionWatermark, bool> _open = new();

    public VersionWatermark Add()
    {
        var watch = new VersionWatermark();
        _open[watch] = true;
        return watch;
    }

    public void Remove(VersionWatermark watch)
    {
        _open.TryRemove(watch, out _);
        watch.Reach(long.MaxValue);
    }

    public bool HaveReached(long revision) => _open.All(watch => watch.Key.Reached >= revision);

    public async Task WaitAsync(long revision, CancellationToken cancellation)
    {
        foreach (VersionWatermark watch in _open.Keys)
        {
            try
            {
                await watch.WaitAsync(revision, cancellation).WaitAsync(WorkTracker.HoldMax, cancellation);
            }
            catch (TimeoutException)
            {
                // An aggregated server sends no bookmarks on demand.
                Remove(watch);
            }
        }
    }
}
