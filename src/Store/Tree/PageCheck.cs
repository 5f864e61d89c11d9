using System.Buffers.Binary;

namespace Keelson.Store.Tree;

/// <summary>
/// Checks that every slot and cell lies inside the page, once, when the page is read from disk. The checksum proves
/// that the bytes are the ones written. This check makes sure that no bytes, however they came about, lead a reader
/// outside the page.
/// </summary>
internal static class PageCheck
{
    /// <summary>More entries than terabytes hold. Sums of such counts over a page and a path cannot overflow.</summary>
    private const long EntryCountMax = 1L << 40;

    public static PageError Find(ReadOnlySpan<byte> page, int level)
    {
        if (page.Length < PageLayout.HeaderBytes)
        {
            return PageError.TooShort;
        }

        if (PageLayout.Length(page) != page.Length)
        {
            return PageError.LengthDiffers;
        }

        int found = PageLayout.Level(page);
        if (found >= PageLayout.DepthMax || (level != Frame.LevelUnknown && found != level))
        {
            return PageError.LevelDiffers;
        }

        if (PageLayout.Count(page) == 0)
        {
            return PageError.NoEntries;
        }

        if (!BoundsHold(page, found))
        {
            return PageError.BoundsOverlap;
        }

        return found == 0 ? FindInLeaf(page) : FindInInner(page);
    }

    private static bool BoundsHold(ReadOnlySpan<byte> page, int level)
    {
        long prefix = PageLayout.PrefixLength(page);
        long cellsEnd = PageLayout.CellsEnd(page);
        long slots = (long)PageLayout.Count(page) * (level == 0 ? PageLayout.LeafSlotBytes : PageLayout.DiskSlotBytes);
        return prefix >= 0
            && PageLayout.HeaderBytes + prefix <= cellsEnd
            && cellsEnd + slots == page.Length
            && PageLayout.Garbage(page) >= 0;
    }

    private static PageError FindInLeaf(ReadOnlySpan<byte> page)
    {
        int cellsStart = PageLayout.HeaderBytes + PageLayout.PrefixLength(page);
        ReadOnlySpan<byte> cells = page[cellsStart..PageLayout.CellsEnd(page)];
        int count = PageLayout.Count(page);
        for (int index = 0; index < count; index++)
        {
            ReadOnlySpan<byte> slot = page[^((index + 1) * PageLayout.LeafSlotBytes)..];
            int key = BinaryPrimitives.ReadUInt16LittleEndian(slot);
            int entry = BinaryPrimitives.ReadUInt16LittleEndian(slot[PageLayout.LeafSlotEntryOffset..]);
            if (key >= cells.Length || !KeyFits(cells[key..]))
            {
                return PageError.KeyOutOfBounds;
            }

            if (entry >= cells.Length || !LeafCell.Fits(cells[entry..]))
            {
                return PageError.EntryOutOfBounds;
            }
        }

        return PageError.None;
    }

    private static PageError FindInInner(ReadOnlySpan<byte> page)
    {
        int cellsStart = PageLayout.HeaderBytes + PageLayout.PrefixLength(page);
        int cellsEnd = PageLayout.CellsEnd(page);
        int count = PageLayout.Count(page);
        for (int index = 0; index < count; index++)
        {
            ReadOnlySpan<byte> slot = InnerDiskPage.Slot(page, index);
            int key = BinaryPrimitives.ReadInt32LittleEndian(slot);
            if (index > 0
                && (key < cellsStart || key >= cellsEnd || !InnerPage.TryMeasureCell(page[key..cellsEnd], out _)))
            {
                return PageError.KeyOutOfBounds;
            }

            PageAddress address = InnerDiskPage.Address(slot);
            if (address.Segment <= 0 || address.Offset < 0 || address.Length < PageLayout.HeaderBytes)
            {
                return PageError.ChildWithoutAddress;
            }

            InnerChild child = InnerDiskPage.Child(slot, 0);
            if (child.LiveCount < 0 || child.EntryCount < child.LiveCount || child.EntryCount > EntryCountMax)
            {
                return PageError.CountsImpossible;
            }
        }

        return PageError.None;
    }

    private static bool KeyFits(ReadOnlySpan<byte> cell) =>
        Varint.TryRead(cell, out ulong length, out int size) && length <= (ulong)(cell.Length - size);
}
