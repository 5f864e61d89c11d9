namespace Keelson.Store.Tree;

/// <summary>The stored form of a leaf that has changed since.</summary>
internal sealed class LeafOrigin : PageOrigin
{
    /// <summary>The last form that was written whole.</summary>
    public PageAddress Image { get; set; }

    /// <summary>What its parent's records have for that image; empty for no patch.</summary>
    public byte[] Patch { get; set; } = [];
}
