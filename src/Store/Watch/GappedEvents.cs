using System.Buffers;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.History;

namespace Keelson.Store.Watch;

/// <summary>
/// Collects events with gaps for their previous values, and then fills the gaps in the order of the history.
/// </summary>
/// <remarks>
/// A deletion's events are in key order, and the deleted values lie in the order in which they were written. Read one
/// by one, each value would cost a block once the history is larger than its cache.
/// </remarks>
internal sealed class GappedEvents(HistoryStore history, int bytesMax)
{
    private readonly List<Gap> _gaps = [];

    /// <summary>Where each part ends. Parts have whole events.</summary>
    private readonly Queue<int> _ends = new();

    private byte[] _bytes = [];
    private int _length;
    private int _lastEnd;
    private int _filled;
    private int _taken;

    public bool IsFull => _length >= bytesMax;

    /// <summary>Whether events are waiting to be taken. None may be added then.</summary>
    public bool IsClosed { get; private set; }

    /// <param name="previous">Where the history has the previous value.</param>
    /// <param name="previousBytes">Its length; 0 if there is none.</param>
    public void Add(HistoryFrame frame, ChangeRevision previous, int previousBytes)
    {
        int size = WatchEventCodec.Size(frame.IsTombstone, frame.KeyValue.Length, previousBytes);
        if (_bytes.Length - _length < size)
        {
            // The last event may pass the limit. The first allocation has room for that, unless the event is large.
            Array.Resize(ref _bytes, Math.Max(_length + size, bytesMax + (RevisionEvents.PartBytes / 16)));
        }

        WatchEventCodec.WriteWithGap(_bytes.AsSpan(_length, size), frame.IsTombstone, frame.KeyValue, previousBytes);
        _length += size;
        if (previousBytes > 0)
        {
            _gaps.Add(new Gap(previous, _length - previousBytes, previousBytes));
        }

        if (_length - _lastEnd >= RevisionEvents.PartBytes)
        {
            _ends.Enqueue(_lastEnd = _length);
        }
    }

    /// <summary>Ends the collecting.</summary>
    public void Close()
    {
        if (_length > _lastEnd)
        {
            _ends.Enqueue(_length);
        }

        _gaps.Sort();
        IsClosed = _length > 0;
    }

    /// <summary>Fills some gaps, inside an epoch pin. Once all are filled, it writes the next part.</summary>
    /// <exception cref="StoreDamageException">A value is missing, or not the one that the tree expects.</exception>
    public void Take(ProtoBuffer part)
    {
        var reader = new HistoryReader(history);
        int end = Math.Min(_gaps.Count, _filled + RevisionEvents.PartFrames);
        for (int read = 0; _filled < end && read < RevisionEvents.PartBytes; _filled++)
        {
            Gap gap = _gaps[_filled];
            read += gap.Length;
            ReadOnlySpan<byte> value = reader.Read(gap.Revision);
            if (value.Length != gap.Length)
            {
                throw HistoryDamage.WrongLength(gap.Revision, gap.Length, value.Length);
            }

            value.CopyTo(_bytes.AsSpan(gap.Offset));
        }

        if (_filled < _gaps.Count)
        {
            return;
        }

        int start = _taken;
        _taken = _ends.Dequeue();
        part.Write(_bytes.AsSpan(start.._taken));
        if (_ends.Count == 0)
        {
            _gaps.Clear();
            _length = _lastEnd = _filled = _taken = 0;
            IsClosed = false;
        }
    }

    private readonly record struct Gap(ChangeRevision Revision, int Offset, int Length) : IComparable<Gap>
    {
        public int CompareTo(Gap other) => Revision.CompareTo(other.Revision);
    }
}
