namespace Keelson.Store.Watch;

/// <summary>One client's stream: its watches, and the items that it has not read yet.</summary>
internal sealed class WatchStream(WatchStreamId id, WatchBacklog backlog)
{
    private readonly Queue<WatchItem> _items = new();

    /// <summary>The consumer keeps this item until it asks for the next.</summary>
    private WatchItem? _taken;

    private int _largeItems;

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

    /// <summary>Also false while a large revision is being sent, so that a client never holds two.</summary>
    public bool TakesEvents => HasCapacity && _largeItems == 0;

    public bool IsEmpty => _items.Count == 0;

    public void Queue(WatchItem item)
    {
        _items.Enqueue(item);
        Bytes += item.Bytes;
        backlog.Bytes += item.Bytes;
        if (item is WatchItem.LargeRevision || backlog.HoldIfLarge(item))
        {
            _largeItems++;
        }
    }

    public bool TryTake([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out WatchItem? item)
    {
        if (_taken is WatchItem.LargeRevision || backlog.ReleaseIfLarge(_taken))
        {
            _largeItems--;
        }

        bool taken = _items.TryDequeue(out item);
        _taken = item;
        int bytes = item?.Bytes ?? 0;
        Bytes -= bytes;
        backlog.Bytes -= bytes;
        return taken;
    }

    /// <summary>Discards the remaining items.</summary>
    public void Drop()
    {
        while (TryTake(out _))
        {
            // Taking an item releases the one before it.
        }
    }
}
