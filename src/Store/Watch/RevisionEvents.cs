using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Store.History;
using Keelson.Store.Requests;

namespace Keelson.Store.Watch;

/// <summary>Reads one watch's events of one revision in parts, for a revision that is too large for a queue.</summary>
internal sealed class RevisionEvents
{
    private const int PartBytes = 256 << 10;

    /// <summary>Each previous value may load a page and a block, which stay until the epoch pin ends.</summary>
    private const int PartFrames = 256;

    private readonly HistoryCursor _cursor;
    private readonly IPreviousValues _previous;
    private readonly WatchItem.LargeRevision _item;

    public RevisionEvents(HistoryStore history, IPreviousValues previous, WatchItem.LargeRevision item)
    {
        _cursor = new HistoryCursor(history);
        _cursor.Seek(item.Revision);
        _previous = previous;
        _item = item;
    }

    /// <summary>The events that were read so far.</summary>
    public int Count { get; private set; }

    /// <summary>Writes the next events, perhaps none, inside an epoch pin; false after the last part.</summary>
    public bool Read(ProtoBuffer part)
    {
        int frames = 0;
        while (frames < PartFrames && part.Length < PartBytes && _cursor.TryNext(_item.Revision, out var frame))
        {
            Write(frame, part);
            frames++;
        }

        return frames > 0;
    }

    private void Write(HistoryFrame frame, ProtoBuffer part)
    {
        WatchRange range = _item.Watcher.Group.Range;
        Invariant.Require(KeyValueView.TryRead(frame.KeyValue, out KeyValueView keyValue));
        if (!range.Wants(frame.IsTombstone) || !new KeyInterval(range.Key.Span, range.End.Span).Contains(keyValue.Key))
        {
            return;
        }

        ReadOnlySpan<byte> previous = range.PreviousKeyValue && !WatchEventCodec.IsCreation(frame, keyValue)
            ? _previous.Find(keyValue.Key, frame.Revision)
            : default;
        int size = WatchEventCodec.Size(frame.IsTombstone, frame.KeyValue.Length, previous.Length);
        WatchEventCodec.Write(part.GetSpan(size), frame.IsTombstone, frame.KeyValue, previous);
        part.Advance(size);
        Count++;
    }
}
