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

    /// <summary>The patch of a clean leaf; null if its address has all of it.</summary>
    public byte[]? PatchOf(int frame) => _frames[frame].Patch;

    /// <summary>Null for a page that can only be written whole.</summary>
    public PageOrigin? OriginOf(int frame) => _frames[frame].Origin;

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
        if (PatchShare > 0 && entry.Level == 0 && entry.DiskSegment != 0)
        {
            entry.Origin = new PageOrigin { Image = entry.Disk };
        }

        return entry.Origin;
    }

    /// <summary>Notes what a checkpoint has stored, for the page and for a copy that has replaced it.</summary>
    private void SetSavedLocked(ref Frame entry, SavedPage saved)
    {
        entry.Disk = saved.Address;
        SetPatchLocked(ref entry, saved.Patch);
        HasRecords |= saved.Parent is not null;
        if (entry.Origin is { } origin)
        {
            (origin.Image, origin.Parent) = (saved.Address, saved.Parent);
        }

        if (entry.Level == 0)
        {
            // Leaves are many, and get a new origin with their next copy.
            entry.Origin = null;
        }
    }

    private void SetPatchLocked(ref Frame entry, byte[]? patch)
    {
        int growth = (patch?.Length ?? 0) - (entry.Patch?.Length ?? 0);
        entry.Patch = patch;
        if (growth != 0)
        {
            Interlocked.Add(ref _patchBytes, growth);
            Interlocked.Add(ref _residentBytes, growth);
        }
    }

    /// <summary>What a clean page needs on disk besides its own address.</summary>
    private static ReadOnlySpan<PageAddress> EarlierRecords(in Frame entry) =>
        entry.Origin?.Parent is { } parent ? parent.Records.AsSpan(..^1) : [];
}
