namespace Keelson.Store.Tree;

/// <summary>Whether an entry of a leaf is selected.</summary>
internal delegate bool LeafFilter(LeafPage leaf, int slot);
