namespace Keelson.Store.Watch;

/// <summary>One client's stream: its watches, and the items that it has not read yet.</summary>
internal sealed class WatchStream(WatchStreamId id, WatchBacklog backlog)
{
    private readonly Queue<WatchItem> _items = new();

    public WatchStreamId Id { get; } = id;

    public Dictionary<long, Watcher> Watchers { get; } = [];

    /// <summary>The lagging watches; the first one is served next.</summary>
    public LinkedList<Watcher> Lagging { get; } = [];

    /// <summary>The stream's place in the turn queue; null when it has no lagging watch or is full.</summary>
    public LinkedListNode<WatchStream>? TurnNode { get; set; }

    /// <summary>The id to try next.</summary>
    public long NextWatchId { get; set; }

    /// <summary>Whether the consumer was notified about waiting items.</summary>
    public bool IsAnnounced { get; set; }

    public long Bytes { get; private set; }

    public bool HasCapacity => Bytes < backlog.StreamBytesMax;

    public bool IsEmpty => _items.Count == 0;

    public void Queue(WatchItem item)
    {
        _items.Enqueue(item);
        Bytes += item.Bytes;
        backlog.Bytes += item.Bytes;
    }

    public bool TryTake([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out WatchItem? item)
    {
        bool taken = _items.TryDequeue(out item);
        int bytes = item?.Bytes ?? 0;
        Bytes -= bytes;
        backlog.Bytes -= bytes;
        return taken;
    }

    /// <summary>Discards the remaining items.</summary>
    public void Drop()
    {
        backlog.Bytes -= Bytes;
        Bytes = 0;
        _items.Clear();
    }
}
