using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Keelson.Base.Identity;

namespace Keelson.Store.Tree;

/// <summary>
/// A leaf page: entries in key order, and the versions of a key newest first. All versions of a key in a page share one
/// key cell, so equal key offsets mean equal keys.
/// </summary>
internal readonly ref struct LeafPage
{
    public const int NoKey = -1;

    private readonly ReadOnlySpan<byte> _bytes;
    private readonly ReadOnlySpan<byte> _cells;

    public LeafPage(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes;
        _cells = bytes[(PageLayout.HeaderBytes + PageLayout.PrefixLength(bytes))..];
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    public int Count => PageLayout.Count(_bytes);

    public ReadOnlySpan<byte> Prefix => PageLayout.Prefix(_bytes);

    public long BaseRevision => PageLayout.BaseRevision(_bytes);

    /// <summary>Identifies the key of a slot within this page.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int KeyOffset(int slot) => BinaryPrimitives.ReadUInt16LittleEndian(_bytes[SlotAt(slot)..]);

    public ReadOnlySpan<byte> Suffix(int slot) => SuffixAt(KeyOffset(slot));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public KeyView Key(int slot) => new(Prefix, Suffix(slot));

    public bool Live(int slot) => (_cells[EntryOffset(slot)] & LeafCell.LiveFlag) != 0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ChangeRevision Revision(int slot) => LeafCell.Read(_cells[EntryOffset(slot)..], BaseRevision, out _);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> Payload(int slot)
    {
        ReadOnlySpan<byte> cell = _cells[EntryOffset(slot)..];
        LeafCell.Read(cell, BaseRevision, out Range payload);
        return cell[payload];
    }

    public TreeEntry Entry(int slot)
    {
        ReadOnlySpan<byte> cell = _cells[EntryOffset(slot)..];
        ChangeRevision revision = LeafCell.Read(cell, BaseRevision, out Range payload);
        return new TreeEntry(Key(slot), revision, cell[payload], (cell[0] & LeafCell.LiveFlag) != 0);
    }

    /// <summary>The offset of the slot's version in the page.</summary>
    public int EntryPosition(int slot) => _bytes.Length - _cells.Length + EntryOffset(slot);

    public int EntryBytes(int slot) => EntryCell(slot).Length;

    public int KeyCellBytes(int slot) => KeyCell(slot).Length;

    /// <summary>The cell of the slot's version (docs/formats/tree.md).</summary>
    public ReadOnlySpan<byte> EntryCell(int slot)
    {
        ReadOnlySpan<byte> cell = _cells[EntryOffset(slot)..];
        LeafCell.Read(cell, BaseRevision, out Range payload);
        return cell[..payload.End.Value];
    }

    /// <summary>The cell of the slot's key.</summary>
    public ReadOnlySpan<byte> KeyCell(int slot)
    {
        ReadOnlySpan<byte> cell = _cells[KeyOffset(slot)..];
        int length = (int)Varint.Read(cell, out int size);
        return cell[..(size + length)];
    }

    /// <summary>
    /// The first slot at or after the position. <paramref name="keyOffset"/> identifies the key if the page has it,
    /// else <see cref="NoKey"/>.
    /// </summary>
    public int Search(ReadOnlySpan<byte> key, ChangeRevision revision, out int keyOffset)
    {
        keyOffset = NoKey;
        ReadOnlySpan<byte> prefix = Prefix;
        int count = Count;
        if (!key.StartsWith(prefix))
        {
            return key.SequenceCompareTo(prefix) < 0 ? 0 : count;
        }

        ReadOnlySpan<byte> suffix = key[prefix.Length..];
        int low = 0;
        int high = count;
        while (low < high)
        {
            int middle = (low + high) >> 1;
            int offset = KeyOffset(middle);
            int order = KeyOrder.Compare(suffix, SuffixAt(offset));
            if (order == 0)
            {
                // The search compares both neighbours of its result, so it has met the key if the page has it.
                keyOffset = offset;
                // This position comes before every version of the key, so the search for the newest one reads no cell.
                order = revision == ChangeRevision.Last ? -1 : Revision(middle).CompareTo(revision);
            }

            if (order > 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>The first slot after those of the key at <paramref name="slot"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int RunEnd(int slot)
    {
        int offset = KeyOffset(slot);
        int low = slot + 1;
        int high = Count;
        if (low < high && KeyOffset(low) != offset)
        {
            // Most keys have one version.
            return low;
        }

        while (low < high)
        {
            int middle = (low + high) >> 1;
            bool same = KeyOffset(middle) == offset;
            if (same)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>The first slot of the key at <paramref name="slot"/>.</summary>
    public int RunStart(int slot)
    {
        int offset = KeyOffset(slot);
        if (slot == 0 || KeyOffset(slot - 1) != offset)
        {
            // Most keys have one version.
            return slot;
        }

        int low = 0;
        int high = slot;
        while (low < high)
        {
            int middle = (low + high) >> 1;
            if (KeyOffset(middle) == offset)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int SlotAt(int slot) => _bytes.Length - ((slot + 1) * PageLayout.LeafSlotBytes);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int EntryOffset(int slot) =>
        BinaryPrimitives.ReadUInt16LittleEndian(_bytes[(SlotAt(slot) + PageLayout.LeafSlotEntryOffset)..]);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ReadOnlySpan<byte> SuffixAt(int offset)
    {
        ReadOnlySpan<byte> cell = _cells[offset..];
        int length = (int)Varint.Read(cell, out int size);
        return cell.Slice(size, length);
    }
}
