using System.Buffers;

namespace Keelson.Store.Tree;

/// <summary>Chooses how a checkpoint stores each page: whole, as a leaf's patch, or as a parent's record.</summary>
/// <param name="relocate">Segments of which nothing may be used any more.</param>
/// <param name="savedOf">How a child is stored, by this checkpoint or an earlier one.</param>
internal sealed class PageEncoder(PageStore pages, IReadOnlySet<int> relocate, Func<int, SavedPage> savedOf)
{
    private readonly double _patchShare = pages.PatchShare;
    private readonly ArrayBufferWriter<byte> _page = new();
    private readonly ArrayBufferWriter<byte> _record = new();
    private readonly ArrayBufferWriter<byte> _image = new();
    private readonly ArrayBufferWriter<byte> _buffer = new();

    /// <summary>What to write for the last page; nothing for a patched leaf.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private set; }

    /// <summary>
    /// Sets <see cref="Bytes"/>, whose address the result still lacks. Called inside an epoch pin, for children first.
    /// </summary>
    /// <param name="isRoot">A root has no parent that could store its patch.</param>
    public SavedPage Encode(int frame, bool isRoot)
    {
        ReadOnlySpan<byte> memory = pages.Page(frame);
        bool isLeaf = PageLayout.Level(memory) == 0;
        Span<byte> disk = Reset(_page, isLeaf ? PageLayout.UsedBytes(memory) : InnerDiskPage.DiskBytes(memory));
        Bytes = _page.WrittenMemory;
        if (isLeaf)
        {
            PageLayout.CopyTo(memory, disk);
            return isRoot ? default : PatchLeaf(frame, disk);
        }

        InnerDiskPage.FromMemory(memory, disk, child => savedOf(child).Address);
        bool mayHavePatches = PageLayout.Level(memory) == 1 && (_patchShare > 0 || pages.HasRecords);
        return mayHavePatches && FindPatches(new InnerPage(memory)) is { } patches
            ? EncodeRecord(frame, new SavedParent(disk.ToArray(), patches))
            : default;
    }

    /// <summary>Whether a record of this parent is in a segment that is to be emptied.</summary>
    public bool HasRelocatedRecord(int frame) =>
        pages.OriginOf(frame)?.Parent?.Records.Any(record => relocate.Contains(record.Segment)) == true;

    private static Span<byte> Reset(ArrayBufferWriter<byte> buffer, int length)
    {
        buffer.ResetWrittenCount();
        Span<byte> bytes = buffer.GetSpan(length)[..length];
        buffer.Advance(length);
        return bytes;
    }

    /// <summary>The image is read again, since keeping it would double the memory of changed leaves.</summary>
    private SavedPage PatchLeaf(int frame, ReadOnlySpan<byte> leaf)
    {
        if (_patchShare == 0 || !pages.AddressOf(frame).IsNone
            || pages.OriginOf(frame)?.Image is not { } address || relocate.Contains(address.Segment))
        {
            return default;
        }

        int bytesMax = (int)(_patchShare * Math.Min(leaf.Length, pages.Options.SplitBytes));
        if (Math.Abs(leaf.Length - address.Length) > bytesMax)
        {
            return default;
        }

        Span<byte> image = Reset(_image, address.Length);
        if (!pages.TryReadImage(address, image) || PagePatch.TryCreate(image, leaf, bytesMax, _buffer) is not { } patch)
        {
            return default;
        }

        Bytes = default;
        return new SavedPage(address, patch);
    }

    /// <summary>Null if no child has a patch.</summary>
    private byte[]?[]? FindPatches(InnerPage inner)
    {
        byte[]?[]? patches = null;
        for (int slot = 0; slot < inner.Count; slot++)
        {
            if (savedOf(inner.Frame(slot)).Patch is { } patch)
            {
                (patches ??= new byte[]?[inner.Count])[slot] = patch;
            }
        }

        return patches;
    }

    private SavedPage EncodeRecord(int frame, SavedParent after)
    {
        SavedParent before = pages.OriginOf(frame)?.Parent ?? SavedParent.None;
        if (before.Records.Length >= pages.Options.ChainLengthMax || HasRelocatedRecord(frame))
        {
            before = SavedParent.None;
        }

        ParentRecord.Encode(before, after, _record, _buffer);
        Bytes = _record.WrittenMemory;
        return new SavedPage(PageAddress.None, Parent: after with { Records = before.Records });
    }
}
