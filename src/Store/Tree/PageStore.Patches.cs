using System.Runtime.InteropServices;
using Keelson.Base.Memory;
using Keelson.Base.Seams;

namespace Keelson.Store.Tree;

/// <summary>
/// Keeps the patches of leaves (docs/decisions/0041-patch-the-leaves-of-a-large-tree.md). A patched leaf is an image on
/// disk and a <see cref="PagePatch"/>, which its parent stores and which stays in memory.
/// </summary>
internal sealed partial class PageStore
{
    /// <summary>A leaf is written whole before its patch exceeds this share of it: about every tenth change.</summary>
    private const double PatchShareMax = 0.25;

    /// <summary>All patches together take at most this share of the cache, and on average half as much.</summary>
    private const double PatchCacheShare = 0.5;

    private long _patchBytes;

    /// <summary>Whether the trees may have a <see cref="ParentRecord"/>, which a root must then say.</summary>
    public bool HasRecords { get; set; }

    /// <summary>The part of <see cref="ResidentBytes"/> that patches take. Any thread.</summary>
    public long PatchBytes => Interlocked.Read(ref _patchBytes);

    /// <summary>The share of a leaf that its patch may take; 0 while the trees fit the cache.</summary>
    public double PatchShare { get; private set; }

    /// <summary>The patch of a clean leaf; empty if its address has all of it. Only a checkpoint changes it.</summary>
    public ReadOnlySpan<byte> PatchOf(int frame) => _frames[frame].Patch.Span;

    /// <summary>Null for a page that can only be written whole.</summary>
    public PageOrigin? OriginOf(int frame) => _frames[frame].Origin;

    /// <summary>Copies a patch out of the managed heap, where replaced ones would pile up until a collection.</summary>
    public NativeBlock KeepPatch(ReadOnlySpan<byte> patch)
    {
        if (patch.IsEmpty)
        {
            return default;
        }

        NativeBlock block = NativeBlock.Allocate(patch.Length);
        patch.CopyTo(block.Span);
        CountPatch(patch.Length);
        return block;
    }

    public void FreePatch(NativeBlock patch)
    {
        if (!patch.IsNull)
        {
            CountPatch(-patch.Length);
            patch.Free();
        }
    }

    /// <summary>Reads the image of a leaf that is in memory. False if it is damaged.</summary>
    public bool TryReadImage(PageAddress address, Span<byte> image)
    {
        try
        {
            ReadChecked(address, image);
            return true;
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            // The caller writes the leaf whole, which replaces the damage. A scrub reports it while a root needs it.
            return false;
        }
    }

    private void ChoosePatchShareLocked()
    {
        long treeBytes = 0;
        foreach (TreeSegment segment in _segments)
        {
            treeBytes += segment.LiveBytes;
        }

        double cacheShare = (double)_options.ResidentBytesMax / Math.Max(1, treeBytes);
        double affordable = Math.Min(PatchShareMax, PatchCacheShare * cacheShare);
        PatchShare = _options.PatchShare ?? (cacheShare >= 1 ? 0 : affordable);
    }

    /// <summary>The origin that a page shares with a copy of it.</summary>
    private PageOrigin? ShareOriginLocked(int frame)
    {
        ref Frame entry = ref _frames[frame];
        entry.IsCopied = true;
        if (PatchShare > 0 && entry.Level == 0 && entry.DiskSegment != 0)
        {
            entry.Origin = new LeafOrigin { Image = entry.Disk, Patch = entry.Patch.Span.ToArray() };
        }

        return entry.Origin;
    }

    /// <summary>Notes what a checkpoint has stored, for the page and for a copy that has replaced it.</summary>
    private void SetSavedLocked(ref Frame entry, SavedPage saved)
    {
        FreePatch(entry.Patch);
        (entry.Disk, entry.Patch) = (saved.Address, saved.Patch);
        if (entry.Origin is ParentOrigin parent)
        {
            if (saved.ChainLength <= 1)
            {
                parent.Records.Clear();
            }

            if (saved.ChainLength > 0)
            {
                parent.Records.Add(saved.Address);
                HasRecords = true;
            }

            return;
        }

        if (entry is { IsCopied: true, Origin: LeafOrigin leaf })
        {
            (leaf.Image, leaf.Patch) = (saved.Address, saved.Patch.Span.ToArray());
        }

        // Leaves are many, and get a new origin with their next copy.
        entry.Origin = null;
    }

    /// <summary>The origin of a parent that was just read, whose leaves get their patches.</summary>
    private ParentOrigin InstallPatchesLocked(InnerPage page, SavedParent? saved)
    {
        var origin = new ParentOrigin();
        if (saved is not null)
        {
            HasRecords = true;
            origin.Records.AddRange(saved.Records);
            saved.Page.CopyTo(origin.ReplacePage(saved.Page.Length));
            for (int slot = 0; slot < page.Count; slot++)
            {
                _frames[page.Frame(slot)].Patch = KeepPatch(saved.Patches[slot]);
            }
        }

        return origin;
    }

    private void CountPatch(int bytes)
    {
        Interlocked.Add(ref _patchBytes, bytes);
        Interlocked.Add(ref _residentBytes, bytes);
    }

    /// <summary>What a clean page needs on disk besides its own address.</summary>
    private static ReadOnlySpan<PageAddress> EarlierRecords(in Frame entry) =>
        entry.Origin is ParentOrigin { Records: [_, ..] records } ? CollectionsMarshal.AsSpan(records)[..^1] : [];
}
