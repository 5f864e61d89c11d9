using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>Exceptions for damaged frames on disk.</summary>
internal static class HistoryDamage
{
    public static StoreDamageException Missing(HistorySegment segment, int offset, ChangeRevision revision) =>
        new(segment.FileName, offset, $"a frame of revision {revision} from here on", "none");

    /// <summary>The frame is undamaged, but its length differs from the one in the tree.</summary>
    public static StoreDamageException WrongLength(ChangeRevision revision, int expected, int found) =>
        new("history", 0, $"{expected} bytes at revision {revision}, as the tree says", $"{found} bytes");

    public static StoreDamageException Truncated(HistoryBlock block, int offset) => new(
        block.Segment.FileName,
        block.Place.StoredOffsetOf(offset),
        "a whole frame",
        $"a longer one than the {block.End - offset} bytes left");

    public static StoreDamageException Checksum(HistoryBlock block, int offset) =>
        new(block.Segment.FileName, block.Place.StoredOffsetOf(offset), "a frame's checksum", "another");

    public static StoreDamageException Block(string file, BlockPlace block) =>
        new(file, block.StoredOffset, $"a compressed block of {block.Length} bytes with its checksum", "other bytes");
}
