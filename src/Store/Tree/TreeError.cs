namespace Keelson.Store.Tree;

/// <summary>A violated rule of a tree, and the page where it was found.</summary>
internal readonly record struct TreeError(TreeErrorKind Kind, int Frame);
