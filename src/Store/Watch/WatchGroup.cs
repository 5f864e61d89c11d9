namespace Keelson.Store.Watch;

/// <summary>
/// All watches with the same range and options. An event is looked up and encoded once for all of them. The group is
/// also a node of the index.
/// </summary>
internal sealed class WatchGroup(WatchRange range)
{
    private Bytes _largestEnd;
    private bool _reachesEnd;

    public WatchRange Range { get; } = range;

    public ulong Priority { get; } = range.Priority();

    public WatchGroup? Left { get; set; }

    public WatchGroup? Right { get; set; }

    /// <summary>The number of watches in any state.</summary>
    public int Watchers { get; set; }

    /// <summary>The watches that have received everything published.</summary>
    public List<Watcher> Live { get; } = [];

    /// <summary>The last scan that collects events for this group.</summary>
    public long Scan { get; set; }

    /// <summary>The events that the running scan found; empty between scans.</summary>
    public WatchEventBuffer Found { get; } = new();

    public bool EndsBeyond(ReadOnlySpan<byte> key) => Range.ToEnd || Range.End.Span.SequenceCompareTo(key) > 0;

    /// <summary>Whether any range at or below this node ends beyond the key.</summary>
    public bool ReachesBeyond(ReadOnlySpan<byte> key) => _reachesEnd || _largestEnd.Span.SequenceCompareTo(key) > 0;

    /// <summary>Recomputes the values that depend on the child nodes.</summary>
    public void Update()
    {
        _largestEnd = Range.End;
        _reachesEnd = Range.ToEnd;
        Include(Left);
        Include(Right);
    }

    private void Include(WatchGroup? child)
    {
        if (child is not null)
        {
            _reachesEnd |= child._reachesEnd;
            bool isLarger = child._largestEnd.Span.SequenceCompareTo(_largestEnd.Span) > 0;
            if (isLarger)
            {
                _largestEnd = child._largestEnd;
            }
        }
    }
}
