using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// One segment of the history. The owner updates the end and the last revision while it is open. The count of garbage
/// changes under the store's lock.
/// </summary>
/// <remarks>
/// An offset counts the bytes of the header and of the frames before it, as a plain file has them. Only what is called
/// stored refers to the file of a compressed segment.
/// </remarks>
internal sealed class HistorySegment(ulong id, ChangeRevision first)
{
    private int _blocksRead;
    private int _end;
    private volatile int _bytesMax;
    private volatile WrittenPart _written = WrittenPart.Nothing;

    public ulong Id { get; } = id;

    public string FileName { get; } = HistorySegmentLayout.FileName(id);

    /// <summary>The revision of the first frame.</summary>
    public ChangeRevision First { get; } = first;

    /// <summary>The main revision of the last frame.</summary>
    public Revision Last { get; set; }

    /// <summary>The offset after the last frame.</summary>
    public int End
    {
        get => Volatile.Read(ref _end);
        set => Volatile.Write(ref _end, value);
    }

    /// <summary>Counts a block that was read from disk by itself, and returns how many there were.</summary>
    public int CountBlockRead() => Interlocked.Increment(ref _blocksRead);

    /// <summary>Whether no further frame will be added.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Frame bytes that reclaim would drop.</summary>
    public long DeadBytes { get; set; }

    /// <summary>The owner closes the segment before a frame that would end after this offset.</summary>
    public int BytesMax
    {
        get => _bytesMax;
        set => _bytesMax = value;
    }

    public WrittenPart Written
    {
        get => _written;
        set => _written = value;
    }

    /// <summary>Null until the footer was first read.</summary>
    public FooterOutline? Outline
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }
}
