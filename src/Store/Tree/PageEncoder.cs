using System.Buffers;
using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>Chooses how a checkpoint stores each page: whole, as a leaf's patch, or as a parent's record.</summary>
/// <param name="relocate">Segments of which nothing may be used any more.</param>
/// <param name="written">What this checkpoint has stored so far.</param>
internal sealed class PageEncoder(PageStore pages, IReadOnlySet<int> relocate, Dictionary<int, SavedPage> written)
{
    private readonly double _patchShare = pages.PatchShare;
    private readonly ArrayBufferWriter<byte> _page = new();
    private readonly ArrayBufferWriter<byte> _record = new();
    private readonly ArrayBufferWriter<byte> _image = new();
    private readonly ArrayBufferWriter<byte> _buffer = new();

    /// <summary>What to write for the last page, unless that was patched.</summary>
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

        InnerDiskPage.FromMemory(memory, disk, AddressOf);
        var inner = new InnerPage(memory);
        return pages.OriginOf(frame) is ParentOrigin origin && HasPatchedChild(inner)
            ? EncodeRecord(origin, inner, disk)
            : default;
    }

    /// <summary>Whether a record of this parent is in a segment that is to be emptied.</summary>
    public bool HasRelocatedRecord(PageOrigin? origin) =>
        origin is ParentOrigin parent && parent.Records.Exists(record => relocate.Contains(record.Segment));

    /// <summary>Keeps the pages that records have stored, for the next ones. The checkpoint is complete.</summary>
    /// <remarks>Each page is encoded again, because keeping the first result would leave an array of garbage.</remarks>
    public void RememberParents()
    {
        using EpochPin pin = pages.Epochs.Enter();
        foreach ((int frame, SavedPage saved) in written)
        {
            if (saved.ChainLength > 0)
            {
                ReadOnlySpan<byte> memory = pages.Page(frame);
                Span<byte> page = ((ParentOrigin)pages.OriginOf(frame)!).ReplacePage(InnerDiskPage.DiskBytes(memory));
                InnerDiskPage.FromMemory(memory, page, pages.AddressOf);
            }
        }
    }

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
        if (!pages.AddressOf(frame).IsNone
            || pages.OriginOf(frame) is not LeafOrigin { Image: var address } || relocate.Contains(address.Segment))
        {
            return default;
        }

        int bytesMax = (int)(_patchShare * Math.Min(leaf.Length, pages.Options.SplitBytes));
        if (Math.Abs(leaf.Length - address.Length) >= bytesMax)
        {
            return default;
        }

        Span<byte> image = Reset(_image, address.Length);
        if (!pages.TryReadImage(address, image))
        {
            return default;
        }

        ReadOnlySpan<byte> patch = PagePatch.Create(image, leaf, _buffer);
        return patch.Length <= bytesMax ? new SavedPage(address, pages.KeepPatch(patch)) : default;
    }

    private bool HasPatchedChild(InnerPage inner)
    {
        for (int slot = 0; slot < inner.Count && pages.PatchBytes > 0; slot++)
        {
            if (!PatchOf(inner.Frame(slot)).IsEmpty)
            {
                return true;
            }
        }

        return false;
    }

    private PageAddress AddressOf(int frame) =>
        written.TryGetValue(frame, out SavedPage saved) ? saved.Address : pages.AddressOf(frame);

    private ReadOnlySpan<byte> PatchOf(int frame) =>
        written.TryGetValue(frame, out SavedPage saved) ? saved.Patch.Span : pages.PatchOf(frame);

    private SavedPage EncodeRecord(ParentOrigin origin, InnerPage inner, ReadOnlySpan<byte> page)
    {
        int chained = origin.Records.Count;
        if (chained >= pages.Options.ChainLengthMax || HasRelocatedRecord(origin))
        {
            chained = 0;
        }

        ReadOnlySpan<byte> earlier = chained > 0 ? origin.Page : [];
        PageAddress previous = chained > 0 ? origin.Records[^1] : PageAddress.None;
        ParentRecord.Begin(_record, previous, PagePatch.Create(earlier, page, _buffer));
        int next = 0;
        for (int slot = 0; slot < inner.Count; slot++)
        {
            int child = inner.Frame(slot);
            if (ParentRecord.FindImage(earlier, page, slot, ref next) < 0)
            {
                ParentRecord.AddPatch(_record, slot, before: [], PatchOf(child), _buffer);
            }
            else if (written.TryGetValue(child, out SavedPage saved))
            {
                // A leaf that has changed and kept its image was patched.
                byte[] before = ((LeafOrigin)pages.OriginOf(child)!).Patch;
                ParentRecord.AddPatch(_record, slot, before, saved.Patch.Span, _buffer);
            }
        }

        Bytes = _record.WrittenMemory;
        return new SavedPage(PageAddress.None, ChainLength: chained + 1);
    }
}
