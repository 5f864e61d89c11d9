using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.History;

/// <summary>
/// A piece of the memory tail: consecutive frames of one segment. From the end of its memory, slots grow towards
/// them: one for each change, with the offset of its frame. One owner appends; readers see what was published.
/// </summary>
/// <remarks>
/// Invariants: a frame lies in one chunk; slots are in revision order; bytes below <see cref="Used"/> never change once
/// their batch is sealed.
/// </remarks>
internal sealed class HistoryChunk
{
    private const int SlotBytes = sizeof(int);

    private readonly NativeBlock _block;
    private int _used;
    private int _count;

    public HistoryChunk(HistorySegment segment, int fileOffset, ChangeRevision first, int blockBytes)
    {
        Segment = segment;
        FileOffset = fileOffset;
        First = first;
        // A store may stay small, but a chunk that follows another is filled soon.
        _block = fileOffset == 0 ? NativeBlock.Allocate(blockBytes) : NativeBlock.AllocateMapped(blockBytes);
    }

    public HistorySegment Segment { get; }

    /// <summary>The offset of the chunk's first byte in the segment, as a plain file would have it.</summary>
    public int FileOffset { get; }

    /// <summary>The revision of the first frame.</summary>
    public ChangeRevision First { get; }

    public NativeBlock Block => _block;

    /// <summary>The number of bytes in use.</summary>
    public int Used => Volatile.Read(ref _used);

    /// <summary>The file offset after the last frame.</summary>
    public int End => FileOffset + Used;

    /// <summary>The file offset of the first frame, which follows the header if the chunk begins the file.</summary>
    public int FramesStart => FileOffset == 0 ? HistorySegmentLayout.HeaderBytes : FileOffset;

    /// <summary>The number of changes, each with a slot.</summary>
    public int ChangeCount => Volatile.Read(ref _count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Fits(int bytes) => _block.Length - _used - ((_count + 1) * SlotBytes) >= bytes;

    public static int BlockBytesFor(int bytes) => bytes + SlotBytes;

    /// <summary>The bytes from a file offset on.</summary>
    public ReadOnlySpan<byte> From(int fileOffset) => _block.Span[(fileOffset - FileOffset)..Used];

    public ReadOnlySpan<byte> Slice(int fileOffset, int length) => _block.Span.Slice(fileOffset - FileOffset, length);

    /// <summary>Reserves space that readers do not see before <see cref="Publish"/>. Owner only.</summary>
    public Span<byte> Reserve(int bytes) => _block.Span.Slice(_used, bytes);

    /// <summary>
    /// Shows the reserved bytes to readers. A change gets a slot, so that it can be found by revision. Owner only.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Publish(int bytes, bool isChange)
    {
        if (isChange)
        {
            BinaryPrimitives.WriteInt32LittleEndian(Slot(_count), _used);
            Volatile.Write(ref _count, _count + 1);
        }

        Volatile.Write(ref _used, _used + bytes);
    }

    /// <summary>Finds the frame of a change; empty if it is not in this chunk.</summary>
    public ReadOnlySpan<byte> Find(ChangeRevision revision)
    {
        int low = 0;
        int high = ChangeCount;
        // Most revisions have exactly one change, so the first guess is nearly always right.
        long distance = Math.Clamp(revision.Main - First.Main, 0, int.MaxValue);
        int middle = (int)Math.Min(distance, Math.Max(high - 1, 0));
        while (low < high)
        {
            ReadOnlySpan<byte> frame = Frame(middle);
            int order = HistoryFrameLayout.Revision(frame).CompareTo(revision);
            if (order == 0)
            {
                return frame[..HistoryFrameLayout.FrameBytes(frame)];
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
            middle = (low + high) / 2;
        }

        return default;
    }

    /// <summary>
    /// The file offset of the first change at or after <paramref name="revision"/>; the end of the chunk if there is
    /// none.
    /// </summary>
    public int LowerBound(ChangeRevision revision)
    {
        int end = End;
        int count = ChangeCount;
        int slot = FirstSlot(revision, count);
        return slot == count ? end : FileOffset + Offset(slot);
    }

    /// <summary>
    /// The number of changes before <paramref name="bound"/>, which is the end of a main revision and not a change
    /// itself.
    /// </summary>
    public int CountThrough(ChangeRevision bound) => FirstSlot(bound, ChangeCount);

    /// <summary>The change of a slot.</summary>
    public HistoryFrame Change(int slot)
    {
        ReadOnlySpan<byte> frame = Frame(slot);
        return new HistoryFrame(frame[..HistoryFrameLayout.FrameBytes(frame)]);
    }

    private int FirstSlot(ChangeRevision revision, int count)
    {
        int low = 0;
        int high = count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = HistoryFrameLayout.Revision(Frame(middle)) < revision ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private ReadOnlySpan<byte> Frame(int slot) => _block.Span[Offset(slot)..];

    private int Offset(int slot)
    {
        int offset = BinaryPrimitives.ReadInt32LittleEndian(Slot(slot));
        Invariant.Require(offset >= 0 && offset < _block.Length);
        return offset;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Slot(int slot) => _block.Span.Slice(_block.Length - ((slot + 1) * SlotBytes), SlotBytes);
}
