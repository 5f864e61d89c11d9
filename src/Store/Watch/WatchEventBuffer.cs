using System.Runtime.InteropServices;

namespace Keelson.Store.Watch;

/// <summary>The encoded events that one scan found for a group, with the offset of each.</summary>
internal sealed class WatchEventBuffer
{
    /// <summary>
    /// A watch that needs less than this fraction of the buffer gets a copy, so that it does not keep all of it in
    /// memory.
    /// </summary>
    private const int SharedDivisor = 4;

    /// <summary>A longer list is not kept for the next scan.</summary>
    private const int KeptMarksMax = 1 << 15;

    private readonly List<RevisionOffset> _marks = [];
    private byte[] _bytes = [];
    private int _used;
    private long _lastRevision;
    private int _lastRevisionOffset;
    private int _lastRevisionMark;

    public int Count => _marks.Count;

    public int Bytes => _used;

    /// <summary>The revision after the buffer's events, if it did not fit into memory.</summary>
    public long? DroppedRevision { get; private set; }

    /// <summary>The bytes that a revision has so far. No later one has been added.</summary>
    public int BytesOf(long revision) => revision == _lastRevision ? _used - _lastRevisionOffset : 0;

    /// <summary>Like <see cref="BytesOf"/>, in events.</summary>
    public int CountOf(long revision) => revision == _lastRevision ? Count - _lastRevisionMark : 0;

    public void Add(long revision, bool isDelete, ReadOnlySpan<byte> keyValue, ReadOnlySpan<byte> previous)
    {
        int size = WatchEventCodec.Size(isDelete, keyValue.Length, previous.Length);
        if (_bytes.Length - _used < size)
        {
            // Most scans find one event for a group, so the first allocation has exactly its size.
            Array.Resize(ref _bytes, (int)Math.Clamp(2L * _bytes.Length, _used + size, Array.MaxLength));
        }

        if (revision != _lastRevision)
        {
            _lastRevision = revision;
            _lastRevisionOffset = _used;
            _lastRevisionMark = Count;
        }

        WatchEventCodec.Write(_bytes.AsSpan(_used, size), isDelete, keyValue, previous);
        _marks.Add(new RevisionOffset(revision, _used));
        _used += size;
    }

    /// <summary>Frees the events of the last revision.</summary>
    public void DropLastRevision()
    {
        DroppedRevision = _lastRevision;
        _used = _lastRevisionOffset;
        Array.Resize(ref _bytes, _used);
        CollectionsMarshal.SetCount(_marks, Find(_lastRevision));
        _marks.TrimExcess();
    }

    public long Revision(int mark) => _marks[mark].Revision;

    /// <summary>The index of the first event at or after a revision.</summary>
    public int Find(long revision)
    {
        int low = 0;
        int high = _marks.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _marks[middle].Revision < revision ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>
    /// The end of an item that begins at <paramref name="first"/>. It consists of whole revisions, at least one, and
    /// adds no further one when it has reached <paramref name="bytesMax"/>.
    /// </summary>
    public int EndOfRun(int first, int bytesMax)
    {
        int end = first + 1;
        while (end < _marks.Count
            && (_marks[end].Revision == _marks[end - 1].Revision || SizeOf(first, end) < bytesMax))
        {
            end++;
        }

        return end;
    }

    /// <summary>
    /// The end of a fragment that begins at <paramref name="first"/>: as many events as fit, at least one.
    /// </summary>
    public int EndOfFragment(int first, int end, int bytesMax)
    {
        int last = first + 1;
        while (last < end && SizeOf(first, last + 1) <= bytesMax)
        {
            last++;
        }

        return last;
    }

    public int SizeOf(int first, int end) => OffsetOf(end) - _marks[first].Offset;

    /// <summary>The encoded events [first, end): a part of the shared buffer, or a copy of a small part.</summary>
    public ReadOnlyMemory<byte> Slice(int first, int end)
    {
        ReadOnlyMemory<byte> slice = _bytes.AsMemory(_marks[first].Offset, SizeOf(first, end));
        return slice.Length < _used / SharedDivisor ? slice.ToArray() : slice;
    }

    /// <summary>Removes all events. Slices stay valid.</summary>
    public void Clear()
    {
        _marks.Clear();
        _marks.Capacity = Math.Min(_marks.Capacity, KeptMarksMax);
        _bytes = [];
        _used = 0;
        _lastRevision = 0;
        DroppedRevision = null;
    }

    private int OffsetOf(int mark) => mark == _marks.Count ? _used : _marks[mark].Offset;

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct RevisionOffset(long Revision, int Offset);
}
