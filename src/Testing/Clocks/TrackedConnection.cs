using System.Globalization;
using System.Runtime.CompilerServices;
using Keelson.Client.Caches;

namespace Keelson.Testing.Clocks;

/// <summary>Counts the requests of tracked tasks as work, and records how far their watches have come.</summary>
internal sealed class TrackedConnection(IApiConnection inner, WorkTracker work, WatchProgress watches) : IApiConnection
{
    private bool IsTracked => TaskScheduler.Current == work;

    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        using IDisposable? hold = IsTracked ? work.Hold() : null;
        return await inner.SendAsync(request, cancellation);
    }

    public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
    {
        using IDisposable? hold = IsTracked ? work.Hold() : null;
        return await inner.ListAsync(request, cancellation);
    }

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => IsTracked && request.Options.AllowWatchBookmarks
        ? TrackAsync(request, cancellation)
        : inner.WatchAsync(request, cancellation);

    private async IAsyncEnumerable<WatchEvent<KubernetesObject>> TrackAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        VersionWatermark handled = watches.Add();
        try
        {
            await foreach (WatchEvent<KubernetesObject> next in inner.WatchAsync(request, cancellation))
            {
                yield return next;
                if (next.Type == WatchEventType.Bookmark
                    && long.TryParse(next.Object.Metadata.ResourceVersion, CultureInfo.InvariantCulture, out long at))
                {
                    handled.Reach(at);
                }
            }
        }
        finally
        {
            watches.Remove(handled);
        }
    }
}
