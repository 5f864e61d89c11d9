using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// The offsets of the changes in a cached block. Without them, reading one change means walking past all earlier ones,
/// with a CPU cache miss for each. For the same reason everything is in one array.
/// </summary>
internal readonly struct BlockIndex
{
    private readonly Change[]? _changes;

    private BlockIndex(Change[] changes, bool isIntact)
    {
        _changes = changes;
        IsIntact = isIntact;
    }

    /// <summary>Whether all frames have the right checksums, so that readers need not compute them again.</summary>
    public bool IsIntact { get; }

    /// <summary>The index of these frames, up to the first that is cut short.</summary>
    public static BlockIndex Of(ReadOnlySpan<byte> frames)
    {
        var changes = new Change[CountChanges(frames)];
        bool isIntact = true;
        int count = 0;
        int offset = 0;
        while (HistoryFrameLayout.FrameBytes(frames[offset..]) is > 0 and var length)
        {
            ReadOnlySpan<byte> frame = frames.Slice(offset, length);
            isIntact &= HistoryFrameLayout.IsIntact(frame);
            if (IsChange(frame))
            {
                ChangeRevision revision = HistoryFrameLayout.Revision(frame);
                changes[count++] = new Change(revision.Main, revision.Sub, offset);
            }

            offset += length;
        }

        return new BlockIndex(changes, isIntact);
    }

    /// <summary>
    /// The offset of the change in the block; 0 if it is missing, so that a walk from the start reports the error.
    /// </summary>
    public int Find(ChangeRevision revision)
    {
        ReadOnlySpan<Change> changes = _changes;
        int low = 0;
        int high = changes.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            ref readonly Change change = ref changes[middle];
            if (change.Main == revision.Main && change.Sub == revision.Sub)
            {
                return change.Offset;
            }

            bool isBefore = change.Main < revision.Main || (change.Main == revision.Main && change.Sub < revision.Sub);
            (low, high) = isBefore ? (middle + 1, high) : (low, middle);
        }

        return 0;
    }

    private static int CountChanges(ReadOnlySpan<byte> frames)
    {
        int count = 0;
        while (HistoryFrameLayout.FrameBytes(frames) is > 0 and var length)
        {
            count += IsChange(frames) ? 1 : 0;
            frames = frames[length..];
        }

        return count;
    }

    private static bool IsChange(ReadOnlySpan<byte> frame) =>
        (HistoryFrameLayout.Flags(frame) & HistoryFlags.BatchEnd) == 0;

    /// <summary>Sixteen bytes: four changes share a cache line.</summary>
    private readonly record struct Change(long Main, int Sub, int Offset);
}
