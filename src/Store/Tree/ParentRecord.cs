using System.Buffers;

namespace Keelson.Store.Tree;

/// <summary>
/// The disk form of a parent whose leaves have patches (docs/formats/tree.md). It names the record before it, and holds
/// only what has changed since: in the page, and in the patches.
/// </summary>
/// <remarks>
/// Example: a put adds an entry to leaf B of parent P. The checkpoint writes no leaf. It appends a record for P, with
/// B's new counts and with what B's patch has gained. Loading P reads its records; loading B reads B's old image.
/// </remarks>
internal static class ParentRecord
{
    /// <summary>At <see cref="PageLayout.KindOffset"/>, where a page has 0.</summary>
    public const byte Kind = 1;

    public const int PreviousOffset = 16;
    public const int HeaderBytes = PreviousOffset + PageAddress.EncodedBytes;

    /// <summary>The longest chain. Each record of it is one more read when the parent is loaded.</summary>
    public const int ChainLengthMax = 32;

    public static bool IsRecord(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeaderBytes && bytes[PageLayout.KindOffset] == Kind;

    /// <summary>Replaces the content of <paramref name="record"/> with one that changes no leaf's patch yet.</summary>
    public static void Begin(ArrayBufferWriter<byte> record, PageAddress previous, ReadOnlySpan<byte> pagePatch)
    {
        record.ResetWrittenCount();
        Span<byte> header = record.GetSpan(HeaderBytes)[..HeaderBytes];
        header.Clear();
        header[PageLayout.LevelOffset] = 1;
        header[PageLayout.KindOffset] = Kind;
        previous.Write(header[PreviousOffset..]);
        record.Advance(HeaderBytes);
        Fields.WriteBytes(record, pagePatch);
    }

    /// <summary>Appends the change of a slot's patch, if there is one.</summary>
    /// <param name="buffer">Its content is lost.</param>
    public static void AddPatch(
        ArrayBufferWriter<byte> record,
        int slot,
        ReadOnlySpan<byte> before,
        ReadOnlySpan<byte> after,
        ArrayBufferWriter<byte> buffer)
    {
        if (!after.SequenceEqual(before))
        {
            buffer.ResetWrittenCount();
            ByteDelta.Encode(before, after, buffer);
            Fields.WriteNumber(record, slot);
            Fields.WriteBytes(record, buffer.WrittenSpan);
        }
    }

    /// <summary>The slot of an earlier page that has the same image, and so passes on its patch; -1 for none.</summary>
    /// <param name="next">Where the search goes on, from 0. Leaves come and go, but keep their order.</param>
    public static int FindImage(ReadOnlySpan<byte> earlier, ReadOnlySpan<byte> page, int slot, ref int next)
    {
        PageAddress image = InnerDiskPage.Address(InnerDiskPage.Slot(page, slot));
        int count = earlier.IsEmpty ? 0 : PageLayout.Count(earlier);
        for (int found = next; found < count; found++)
        {
            if (InnerDiskPage.Address(InnerDiskPage.Slot(earlier, found)) == image)
            {
                next = found + 1;
                return found;
            }
        }

        return -1;
    }

    /// <summary>Reads a chain from its last record.</summary>
    /// <param name="last">The bytes at the address, which agree with its checksum.</param>
    /// <param name="read">Returns such bytes for an earlier record.</param>
    /// <exception cref="StoreDamageException">A record cannot be applied.</exception>
    public static SavedParent ReadChain(PageAddress address, byte[] last, Func<PageAddress, byte[]> read)
    {
        var chain = new Stack<(PageAddress Address, byte[] Record)>();
        for (byte[] record = last; ; record = read(address))
        {
            if (!IsRecord(record) || chain.Count == ChainLengthMax)
            {
                throw address.Damage($"one of at most {ChainLengthMax} records of a parent", $"other bytes");
            }

            chain.Push((address, record));
            address = PageAddress.Read(record.AsSpan(PreviousOffset));
            if (address.IsNone)
            {
                break;
            }
        }

        var parent = new SavedParent([], []);
        foreach ((PageAddress at, byte[] record) in chain)
        {
            parent = TryApply(parent, record.AsSpan(HeaderBytes))
                ?? throw at.Damage($"a record that fits the one before it", $"other bytes with a valid checksum");
        }

        return parent with { Records = [.. chain.Select(static link => link.Address)] };
    }

    private static SavedParent? TryApply(SavedParent before, ReadOnlySpan<byte> body)
    {
        if (!Fields.TryReadBytes(ref body, out ReadOnlySpan<byte> patch)
            || !PagePatch.TryMeasure(before.Page, patch, out int length))
        {
            return null;
        }

        var page = new byte[length];
        if (!PagePatch.TryApply(before.Page, patch, page) || PageCheck.Find(page, level: 1) != PageError.None)
        {
            return null;
        }

        byte[][] patches = CarryPatches(before, page);
        while (!body.IsEmpty)
        {
            if (!Fields.TryReadNumber(ref body, out int slot) || slot >= patches.Length
                || !Fields.TryReadBytes(ref body, out ReadOnlySpan<byte> change)
                || !TryApplyChange(patches[slot], change, out patches[slot]))
            {
                return null;
            }
        }

        return new SavedParent(page, patches);
    }

    private static byte[][] CarryPatches(SavedParent before, ReadOnlySpan<byte> page)
    {
        var patches = new byte[PageLayout.Count(page)][];
        int next = 0;
        for (int slot = 0; slot < patches.Length; slot++)
        {
            int found = FindImage(before.Page, page, slot, ref next);
            patches[slot] = found < 0 ? [] : before.Patches[found];
        }

        return patches;
    }

    private static bool TryApplyChange(byte[] before, ReadOnlySpan<byte> change, out byte[] after)
    {
        bool isMeasured = ByteDelta.TryMeasure(before, change, out int length);
        after = isMeasured ? new byte[length] : [];
        return isMeasured && ByteDelta.TryApply(before, change, after);
    }
}
