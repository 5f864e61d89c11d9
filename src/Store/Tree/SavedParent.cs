namespace Keelson.Store.Tree;

/// <summary>A parent of patched leaves, as it was read from a chain of <see cref="ParentRecord"/>s.</summary>
/// <param name="Page">The <see cref="InnerDiskPage"/>, whose slots name the images of the leaves.</param>
/// <param name="Patches">For each slot, the <see cref="PagePatch"/> of that image; empty if it needs none.</param>
internal sealed record SavedParent(byte[] Page, byte[][] Patches)
{
    /// <summary>The chain, oldest first. The last address is that of the parent.</summary>
    public PageAddress[] Records { get; init; } = [];
}
