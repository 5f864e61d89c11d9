using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.History;

namespace Keelson.Store.Watch;

/// <summary>Delivers events: new ones to live watches, and history to lagging ones.</summary>
/// <remarks>
/// <para>
/// After each batch, <see cref="Publish"/> reads the new events once and queues them for every live watch that matches.
/// A watch whose stream is full becomes a lagging one. <see cref="Advance"/> gives lagging watches turns, one stream
/// after the other, so that none starves. A turn reads a few MiB of history from one watch's position, and every
/// lagging watch at or after that position shares the scan.
/// </para>
/// <para>
/// Example: the store is at revision 1000, watch A needs revision 200 next and watch B needs 600. A's turn reads
/// revisions 200 to 650 and serves both: A continues from 651, and B too. When a watch has reached revision 1000, it is
/// live again.
/// </para>
/// </remarks>
internal sealed partial class WatchHub
{
    /// <summary>How many previous values of one revision the hub reads for a single watch.</summary>
    private const int PreviousValuesMax = 10_000;

    /// <summary>A scan begins no further revision once it has this fraction of the memory for large ones.</summary>
    private const int ScanDivisor = 4;

    private readonly List<WatchGroup> _matched = [];
    private readonly List<WatchGroup> _groupsWithEvents = [];
    private readonly List<Watcher> _joined = [];
    private long _scan;
    private long _scanBytes;
    private long _liveCursorNext = -1;

    /// <summary>
    /// Called after each batch: revisions up to <paramref name="revision"/> are readable. Live watches get the new
    /// events now, or start to lag if their stream is full. A compaction in the same batch does not remove events that
    /// live watches still need.
    /// </summary>
    public void Publish(Revision revision, Revision compactRevision)
    {
        Invariant.Require(revision.Value + 1 >= _next);
        while (_live > 0 && revision.Value >= _next)
        {
            _next = FeedLive(revision.Value) + 1;
        }

        _next = revision.Value + 1;
        Volatile.Write(ref _compactRevision, Math.Max(_compactRevision, compactRevision.Value));
        PromoteFuture();
    }

    /// <summary>
    /// One turn for lagging watches: serves the next watch of the next stream, and all others that need a part of the
    /// same scan. True while more turns are due.
    /// </summary>
    /// <exception cref="StoreDamageException">The next frame is damaged; nothing was queued.</exception>
    public bool Advance()
    {
        while (_turns.First is { } turn)
        {
            WatchStream stream = turn.Value;
            Unschedule(stream);
            if (!stream.TakesEvents || stream.Lagging.First is not { } node)
            {
                continue;
            }

            stream.Lagging.RemoveFirst();
            stream.Lagging.AddLast(node);
            try
            {
                Serve(node.Value);
            }
            finally
            {
                Schedule(stream);
            }

            break;
        }

        return IsTurnDue;
    }

    /// <summary>Ends a watch whose large revision cannot be read, before its stream's next item is taken.</summary>
    /// <param name="reason">Empty after a compaction.</param>
    public void End(WatchItem.LargeRevision item, string reason)
    {
        if (item.Watcher.State != WatcherState.Canceled)
        {
            // Clients list at this revision, so it must exist.
            long readable = Math.Max(_compactRevision, Math.Min(item.Revision.Value + 1, Acknowledged.Value));
            End(item.Watcher, new Revision(readable), reason);
        }
    }

    private void Serve(Watcher watcher)
    {
        if (watcher.Next == _next)
        {
            PromoteIfCaughtUp(watcher);
        }
        else if (watcher.Next >= _compactRevision)
        {
            ScanFrom(watcher);
        }
        else
        {
            End(watcher, new Revision(_compactRevision), reason: "");
        }
    }

    private void End(Watcher watcher, Revision watchableFrom, string reason)
    {
        Leave(watcher);
        ReleaseGroup(watcher);
        watcher.Stream.Watchers.Remove(watcher.Id);
        Queue(watcher.Stream, new WatchItem.Compacted(watcher.Id, Acknowledged, watchableFrom) { Reason = reason });
    }

    private void EndIfAfterLostWrite(Watcher watcher)
    {
        if (Skipped?.IsAfterLostWrite(watcher.Next) == true)
        {
            End(watcher, new Revision(Math.Max(Skipped.To, CompactRevision.Value)), reason: "");
        }
    }

    private void PromoteFuture()
    {
        while (_future.TryPeek(out Watcher? watcher, out long start) && start <= _next)
        {
            _future.Dequeue();
            if (watcher.State == WatcherState.Future)
            {
                Enter(watcher);
                EndIfAfterLostWrite(watcher);
            }
            else
            {
                _canceledFuture--;
            }
        }
    }

    /// <summary>
    /// Ends with the revision that fills an item, and returns it. Many batches are due at once when this thread has
    /// fallen behind, and even small deletions may each bring a large previous value.
    /// </summary>
    private long FeedLive(long upTo)
    {
        try
        {
            bool isPositioned = _liveCursorNext == _next;
            // Reset first: if damaged data ends the loop early, the next call must seek again.
            _liveCursorNext = -1;
            if (!isPositioned)
            {
                _liveCursor.Seek(new Revision(_next));
            }

            upTo = Read(_liveCursor, upTo, isLive: true);
            _liveCursorNext = upTo + 1;
            foreach (WatchGroup group in _groupsWithEvents)
            {
                FeedGroup(group, upTo);
            }

            return upTo;
        }
        finally
        {
            ClearFound();
        }
    }

    private void FeedGroup(WatchGroup group, long readThrough)
    {
        // Backwards, because removing a watch replaces it by one that was served already.
        for (int at = group.Live.Count - 1; at >= 0; at--)
        {
            Watcher watcher = group.Live[at];
            watcher.Next = _next;
            if (!TryDeliver(watcher, readThrough, isLive: true))
            {
                Leave(watcher);
                watcher.State = WatcherState.Lagging;
                watcher.LaggingNode = watcher.Stream.Lagging.AddLast(watcher);
                Schedule(watcher.Stream);
            }
        }
    }

    private void ScanFrom(Watcher starter)
    {
        try
        {
            Join(starter);
            _cursor.Seek(new Revision(starter.Next));
            long readThrough = Read(_cursor, _next - 1, isLive: false);
            foreach (Watcher watcher in _joined)
            {
                bool isReached = watcher.Next <= readThrough;
                if (isReached && TryDeliver(watcher, readThrough, isLive: false))
                {
                    watcher.Next = readThrough + 1;
                    PromoteIfCaughtUp(watcher);
                }
            }
        }
        finally
        {
            ClearFound();
            _joined.Clear();
        }
    }

    /// <summary>
    /// Adds all lagging watches whose streams have capacity and that are at or after the starter's position; the
    /// starter is served first.
    /// </summary>
    private void Join(Watcher starter)
    {
        _scan++;
        AddToScan(starter);
        JoinStream(starter.Stream, starter.Next);
        foreach (WatchStream stream in _turns)
        {
            JoinStream(stream, starter.Next);
        }
    }

    private void JoinStream(WatchStream stream, long start)
    {
        if (stream.TakesEvents)
        {
            foreach (Watcher watcher in stream.Lagging)
            {
                if (watcher.Next >= start && watcher.Scan != _scan)
                {
                    AddToScan(watcher);
                }
            }
        }
    }

    private void AddToScan(Watcher watcher)
    {
        watcher.Scan = _scan;
        watcher.Group.Scan = _scan;
        _joined.Add(watcher);
    }

    /// <summary>
    /// Collects events until the turn's byte limit or an item is full; returns the last complete revision.
    /// </summary>
    private long Read(HistoryCursor cursor, long upTo, bool isLive)
    {
        long bytes = 0;
        while (true)
        {
            // One pin for a whole revision would keep every block and page that is read for it.
            using EpochPin pin = _history.Epochs.Enter();
            if (!cursor.TryNext(new Revision(upTo), out HistoryFrame frame))
            {
                return upTo;
            }

            bool isItemFull = Collect(frame, isLive);
            bytes += frame.Bytes.Length;
            if (isItemFull || (!isLive && bytes >= _options.TurnBytesMax))
            {
                // The turn includes the rest of this revision.
                upTo = frame.Revision.Main;
            }
        }
    }

    /// <summary>Adds the event to all matching groups; true when one of them has enough for an item.</summary>
    private bool Collect(HistoryFrame frame, bool isLive)
    {
        bool read = KeyValueView.TryRead(frame.KeyValue, out KeyValueView keyValue);
        Invariant.Require(read);
        _matched.Clear();
        _index.Match(keyValue.Key, _matched);
        ReadOnlySpan<byte> previous = default;
        bool isLookedUp = WatchEventCodec.IsCreation(frame, keyValue);
        bool isFull = false;
        foreach (WatchGroup group in _matched)
        {
            bool isWaiting = isLive ? group.Live.Count > 0 : group.Scan == _scan;
            if (!isWaiting || !group.Range.Wants(frame.IsTombstone) || group.Found.DroppedRevision is not null)
            {
                continue;
            }

            int revisionBytes = group.Found.BytesOf(frame.Revision.Main);
            if (!HasRoom(revisionBytes) || IsBetterLeftToConsumer(group, frame.Revision.Main, isLive))
            {
                group.Found.DropLastRevision();
                _scanBytes -= revisionBytes;
                isFull = true;
                continue;
            }

            if (group.Range.PreviousKeyValue && !isLookedUp)
            {
                previous = _previous.Find(keyValue.Key, frame.Revision);
                isLookedUp = true;
            }

            AddTo(group, frame, group.Range.PreviousKeyValue ? previous : default);
            isFull |= group.Found.Bytes >= _backlog.ItemBytesMax;
        }

        return isFull || _scanBytes >= _options.RevisionBytesMax / ScanDivisor;
    }

    private bool HasRoom(int revisionBytes) => _backlog.HasRoom(revisionBytes)
        && (_scanBytes < _options.RevisionBytesMax || revisionBytes <= _options.CrowdedBytesMax);

    /// <summary>
    /// The hub reads previous values one by one, and all watches wait for it. A consumer reads many of them faster
    /// (<see cref="GappedEvents"/>). The hub only goes on if several watches may share the result.
    /// </summary>
    private bool IsBetterLeftToConsumer(WatchGroup group, long revision, bool isLive) =>
        group.Found.CountOf(revision) >= PreviousValuesMax && group.Range.PreviousKeyValue
        && (isLive ? group.Live.Count : _joined.Count) == 1;

    private void AddTo(WatchGroup group, HistoryFrame frame, ReadOnlySpan<byte> previous)
    {
        if (group.Found.Count == 0)
        {
            _groupsWithEvents.Add(group);
        }

        int before = group.Found.Bytes;
        group.Found.Add(frame.Revision.Main, frame.IsTombstone, frame.KeyValue, previous);
        _scanBytes += group.Found.Bytes - before;
    }

    private void PromoteIfCaughtUp(Watcher watcher)
    {
        if (watcher.Next == _next && watcher.State == WatcherState.Lagging)
        {
            Leave(watcher);
            Enter(watcher);
        }
    }

    /// <summary>
    /// Queues the collected events from the watch's next revision on. Returns false when the stream is full; the watch
    /// then continues at the first revision that was not queued.
    /// </summary>
    private bool TryDeliver(Watcher watcher, long readThrough, bool isLive)
    {
        WatchEventBuffer found = watcher.Group.Found;
        int first = found.Find(watcher.Next);
        while (first < found.Count)
        {
            Invariant.Require(found.Revision(first) >= watcher.Next);
            watcher.Next = found.Revision(first);
            if (!watcher.Stream.TakesEvents)
            {
                return false;
            }

            int end = found.EndOfRun(first, _backlog.ItemBytesMax);
            long last = found.Revision(end - 1);
            Revision header = isLive ? new Revision(Math.Max(last, _acknowledged.Value)) : Acknowledged;
            var sent = new Revision(end < found.Count || found.DroppedRevision is not null ? last : readThrough);
            QueueRun(watcher, first, end, new WatchItem.Events(watcher.Id, header, sent));
            watcher.Next = last + 1;
            watcher.IsBusy = true;
            first = end;
        }

        if (found.DroppedRevision is { } dropped)
        {
            QueueLarge(watcher, dropped);
            return false;
        }

        return true;
    }

    /// <summary>
    /// Leaves a revision that did not fit to the consumer. The watch lags until that has read it, so that nothing
    /// follows a revision which turns out to be compacted.
    /// </summary>
    private void QueueLarge(Watcher watcher, long revision)
    {
        watcher.Next = revision;
        if (watcher.Stream.TakesEvents)
        {
            Queue(watcher.Stream, new WatchItem.LargeRevision(watcher, Acknowledged, new Revision(revision)));
            watcher.Next++;
            watcher.IsBusy = true;
        }
    }

    /// <summary>
    /// Queues one item, or its fragments if the client asked for them; all fragments of a revision are queued together.
    /// </summary>
    private void QueueRun(Watcher watcher, int first, int end, WatchItem.Events item)
    {
        WatchEventBuffer found = watcher.Group.Found;
        ReadOnlyMemory<byte> rest = found.Slice(first, end);
        while (first < end)
        {
            int last = watcher.Fragment ? found.EndOfFragment(first, end, _options.FragmentBytesMax) : end;
            int size = found.SizeOf(first, last);
            Queue(watcher.Stream, item with { Encoded = rest[..size], Count = last - first, IsFragment = last < end });
            rest = rest[size..];
            first = last;
        }
    }

    private void ClearFound()
    {
        foreach (WatchGroup group in _groupsWithEvents)
        {
            group.Found.Clear();
        }

        _groupsWithEvents.Clear();
        _scanBytes = 0;
    }
}
