using System.Diagnostics.CodeAnalysis;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Host.Threads;
using Keelson.Store.Watch;

namespace Keelson.Store.Host.Engine;

/// <summary>
/// A consumer's side of one watch stream: commands from any thread, items for one consumer. Waits complete on the
/// thread pool, or on other threads while it is starved. A brief consumer may continue on the hub's thread.
/// </summary>
internal sealed class WatchSubscription(WatchService service, WatchStreamId id) : IDisposable, IThreadPoolWorkItem
{
    private readonly AsyncSignal _ready = new();

    /// <summary>Whether the consumer only writes responses and never blocks: it may run on the hub's thread.</summary>
    public bool IsBrief { get; set; }

    /// <summary>
    /// Whether the consumer takes <see cref="WatchItem.LargeRevision"/>; others get its events whole.
    /// </summary>
    public bool ReadsLargeRevisions { get; set; }

    /// <summary>False while the consumer lags so far behind that it should not create more watches.</summary>
    public bool HasCapacity => service.Call(id, hub => hub.HasCapacity(id));

    /// <summary>
    /// Creates a watch. Returns its id, or -1 when it was rejected, which an item reports as well, or the stream has
    /// ended.
    /// </summary>
    public long Create(WatchRequest request)
    {
        long watch = service.Call(id, hub => (long?)hub.Create(id, request)) ?? WatchItem.NoWatchId;
        service.Wake();
        return watch;
    }

    /// <summary>Responds to a watch creation request with a refusal.</summary>
    public void Refuse(string reason) => service.Call(id, hub =>
    {
        hub.Refuse(id, reason);
        return true;
    });

    public bool Cancel(long watchId) => service.Call(id, hub => hub.Cancel(id, watchId));

    public void RequestProgress() => service.Call(id, hub =>
    {
        hub.RequestProgress(id);
        return true;
    });

    /// <summary>The next item, when there is one.</summary>
    public bool TryTake([NotNullWhen(true)] out WatchItem? item)
    {
        item = null;
        while (item is null && !_ready.HasEnded && service.TryTake(id, out item))
        {
            if (item is WatchItem.LargeRevision large && !ReadsLargeRevisions)
            {
                item = service.WholeRevisions.Read(this, large);
            }
        }

        return item is not null;
    }

    /// <summary>Null if the revision was compacted while it was queued, which a later item then says.</summary>
    public HistoryRead? BeginRead(WatchItem.LargeRevision item)
    {
        HistoryRead read = service.BeginRead();
        if (item.Revision >= read.CompactRevision)
        {
            return read;
        }

        read.Dispose();
        End(item, reason: "");
        return null;
    }

    /// <summary>Ends the watch as compacted, the one end from which all clients recover by a new list.</summary>
    public void EndAsTooLarge(WatchItem.LargeRevision item, string room) => End(
        item,
        $"revision {item.Revision} has more events than fit into {room}: "
        + "list the keys again, and delete large ranges in parts");

    /// <summary>Completes when there may be items: true; false when the stream has ended.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken cancellation) => _ready.WaitAsync(cancellation);

    public void Dispose()
    {
        _ready.End();
        service.Remove(id);
    }

    /// <summary>Runs the consumer's continuation on this thread.</summary>
    public void Execute() => _ready.Set(runsInline: true);

    internal void Signal(IEngineThreads threads)
    {
        if (threads.IsPoolStarved)
        {
            threads.QueueNext(this);
        }
        else
        {
            _ready.Set();
        }
    }

    private void End(WatchItem.LargeRevision item, string reason) => service.Call(id, hub =>
    {
        hub.End(item, reason);
        return true;
    });
}
