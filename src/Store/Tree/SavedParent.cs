namespace Keelson.Store.Tree;

/// <summary>A parent of patched leaves, as a chain of <see cref="ParentRecord"/>s has it on disk.</summary>
/// <param name="Page">The <see cref="InnerDiskPage"/>, whose slots name the images of the leaves.</param>
/// <param name="Patches">For each slot, the <see cref="PagePatch"/> of that image; null if it needs none.</param>
internal sealed record SavedParent(byte[] Page, byte[]?[] Patches)
{
    /// <summary>What the first record of a chain is applied to.</summary>
    public static readonly SavedParent None = new([], []);

    /// <summary>The chain, oldest first. The last address is that of the parent.</summary>
    public PageAddress[] Records { get; init; } = [];

    public SavedParent EndingAt(PageAddress record) => this with { Records = [.. Records, record] };

    /// <summary>For each slot of a later form of the page, the patch that the same image has here.</summary>
    public byte[]?[] CarryPatchesTo(ReadOnlySpan<byte> page)
    {
        var carried = new byte[]?[PageLayout.Count(page)];
        // Leaves come and go, but keep their order.
        int next = 0;
        for (int slot = 0; slot < carried.Length; slot++)
        {
            PageAddress image = InnerDiskPage.Address(InnerDiskPage.Slot(page, slot));
            for (int own = next; own < Patches.Length; own++)
            {
                if (InnerDiskPage.Address(InnerDiskPage.Slot(Page, own)) == image)
                {
                    (carried[slot], next) = (Patches[own], own + 1);
                    break;
                }
            }
        }

        return carried;
    }
}
