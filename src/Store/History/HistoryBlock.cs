using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Base.Memory;

namespace Keelson.Store.History;

/// <summary>A loaded block, which can tell whether its memory is still valid in a later epoch pin.</summary>
internal readonly struct HistoryBlock(NativeBlock bytes, BlockCacheStripe stripe, long evictions)
{
    /// <summary>
    /// Used instead of a number of evictions: the block is not cached, and valid only in the epoch pin that loaded it.
    /// </summary>
    public const long Transient = -1;

    public required HistorySegment Segment { get; init; }

    public required BlockPlace Place { get; init; }

    /// <summary>The offset of its first frame.</summary>
    public int Offset => Place.Offset;

    /// <summary>The first revision of the segment's next block.</summary>
    public required ChangeRevision Next { get; init; }

    public required BlockIndex Changes { get; init; }

    public ReadOnlySpan<byte> Bytes => bytes.Span;

    /// <summary>The bytes from a change on; all of them if the block does not have it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> From(ChangeRevision revision) => bytes.Span[Changes.Find(revision)..];

    /// <summary>The frame that begins at an offset.</summary>
    /// <exception cref="StoreDamageException">It is damaged.</exception>
    public HistoryFrame FrameAt(int offset)
    {
        ReadOnlySpan<byte> rest = Bytes[(offset - Offset)..];
        int length = HistoryFrameLayout.FrameBytes(rest);
        if (length == 0)
        {
            throw HistoryDamage.Truncated(this, offset);
        }

        return Changes.IsIntact || HistoryFrameLayout.IsIntact(rest[..length])
            ? new HistoryFrame(rest[..length])
            : throw HistoryDamage.Checksum(this, offset);
    }

    public int End => Offset + bytes.Length;

    /// <summary>False if the memory may have been freed. That is impossible while nothing was evicted.</summary>
    public bool IsCurrent => stripe is not null && stripe.Evictions == evictions;
}
