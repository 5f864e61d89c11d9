using Keelson.Base.Identity;
using Keelson.Store.Tree;

namespace Keelson.Store.Tests.Tree;

internal static class TreeEdits
{
    /// <summary>Adds the newest version of a key, with the two calls that a put makes.</summary>
    public static void InsertVersion(
        this EditableTree tree, ReadOnlySpan<byte> key, ChangeRevision revision, ReadOnlySpan<byte> payload, bool live)
    {
        tree.TryFindNewest(key, inserts: true, out _, out _);
        tree.InsertFound(key, revision, payload, live);
    }
}
