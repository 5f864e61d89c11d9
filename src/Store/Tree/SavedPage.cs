using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>How a checkpoint has stored a page.</summary>
/// <param name="Address">Of the bytes that it has written, or of the earlier image that the patch applies to.</param>
/// <param name="Patch">For a leaf that was not written. The page store takes it over, or frees it.</param>
/// <param name="ChainLength">For a parent that was written as a record: how many its chain now has.</param>
internal readonly record struct SavedPage(PageAddress Address, NativeBlock Patch = default, int ChainLength = 0);
