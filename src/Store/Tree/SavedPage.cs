namespace Keelson.Store.Tree;

/// <summary>How a checkpoint has stored a page.</summary>
/// <param name="Address">Of the bytes that it has written, or of the earlier image that the patch applies to.</param>
/// <param name="Patch">For a leaf that was not written.</param>
/// <param name="Parent">For a parent that was written as a record.</param>
internal readonly record struct SavedPage(PageAddress Address, byte[]? Patch = null, SavedParent? Parent = null);
