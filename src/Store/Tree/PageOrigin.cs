namespace Keelson.Store.Tree;

/// <summary>
/// What the last checkpoint has of a page, so that the next one can write only the difference. A page shares it with
/// its copies, because a running checkpoint may store the page after it was copied. Only one of them is in any root.
/// </summary>
internal abstract class PageOrigin;
