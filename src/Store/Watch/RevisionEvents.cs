using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Requests;

namespace Keelson.Store.Watch;

/// <summary>
/// Measures or reads one watch's events of one revision in parts, for a revision that is too large for a queue.
/// </summary>
internal sealed class RevisionEvents
{
    public const int PartBytes = 256 << 10;

    /// <summary>Each previous value may load a page and a block, which stay until the epoch pin ends.</summary>
    public const int PartFrames = 256;

    /// <summary>How much is read ahead at most. With the list of gaps, that takes up to twice as much.</summary>
    public const int WindowBytesMax = 16 << 20;

    private readonly HistoryCursor _cursor;
    private readonly IPreviousValues _previous;
    private readonly WatchItem.LargeRevision _item;
    private readonly GappedEvents? _window;

    /// <param name="windowBytes">How many bytes of events with previous values may be read ahead.</param>
    public RevisionEvents(
        HistoryStore history, IPreviousValues previous, WatchItem.LargeRevision item, long windowBytes = 0)
    {
        _cursor = new HistoryCursor(history);
        _cursor.Seek(item.Revision);
        _previous = previous;
        _item = item;
        _window = item.Watcher.Group.Range.PreviousKeyValue
            ? new GappedEvents(history, (int)Math.Clamp(windowBytes, PartBytes, WindowBytesMax))
            : null;
    }

    /// <summary>The events that were found so far.</summary>
    public int Count { get; private set; }

    /// <summary>The size of the events that were measured so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>Counts the next events inside an epoch pin, without reading values; false after the last.</summary>
    public bool Measure()
    {
        int frames = 0;
        for (int read = 0; frames < PartFrames && read < PartBytes && TryNext(out HistoryFrame frame); frames++)
        {
            read += frame.Bytes.Length;
            if (TryMatch(frame, out _, out int previousBytes))
            {
                Bytes += WatchEventCodec.Size(frame.IsTombstone, frame.KeyValue.Length, previousBytes);
            }
        }

        return frames > 0;
    }

    /// <summary>Writes the next events, perhaps none, inside an epoch pin; false after the last part.</summary>
    public bool Read(ProtoBuffer part)
    {
        if (_window is null)
        {
            return ReadWithoutPrevious(part);
        }

        if (_window.IsClosed)
        {
            _window.Take(part);
            return true;
        }

        for (int frames = 0; frames < PartFrames; frames++)
        {
            if (_window.IsFull || !TryNext(out HistoryFrame frame))
            {
                _window.Close();
                return _window.IsClosed;
            }

            if (TryMatch(frame, out ChangeRevision previous, out int previousBytes))
            {
                _window.Add(frame, previous, previousBytes);
            }
        }

        return true;
    }

    private bool ReadWithoutPrevious(ProtoBuffer part)
    {
        int frames = 0;
        for (; frames < PartFrames && part.Length < PartBytes && TryNext(out HistoryFrame frame); frames++)
        {
            if (TryMatch(frame, out _, out _))
            {
                int size = WatchEventCodec.Size(frame.IsTombstone, frame.KeyValue.Length, previousBytes: 0);
                WatchEventCodec.Write(part.GetSpan(size), frame.IsTombstone, frame.KeyValue, previous: default);
                part.Advance(size);
            }
        }

        return frames > 0;
    }

    private bool TryNext(out HistoryFrame frame) => _cursor.TryNext(_item.Revision, out frame);

    /// <summary>Counts the change if the watch wants it, and finds its previous value if it wants that too.</summary>
    private bool TryMatch(HistoryFrame frame, out ChangeRevision previous, out int previousBytes)
    {
        (previous, previousBytes) = (default, 0);
        WatchRange range = _item.Watcher.Group.Range;
        Invariant.Require(KeyValueView.TryRead(frame.KeyValue, out KeyValueView keyValue));
        if (!range.Wants(frame.IsTombstone) || !new KeyInterval(range.Key.Span, range.End.Span).Contains(keyValue.Key))
        {
            return false;
        }

        if (range.PreviousKeyValue && !WatchEventCodec.IsCreation(frame, keyValue))
        {
            previousBytes = _previous.Locate(keyValue.Key, frame.Revision, out previous);
        }

        Count++;
        return true;
    }
}
