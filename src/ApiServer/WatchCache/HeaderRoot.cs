namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The headers of a kind's objects as of one revision, sorted by key. Immutable: a change copies one leaf and the list
/// of leaves.
/// </summary>
internal sealed class HeaderRoot
{
    private const int LeafMax = 256;

    private readonly ObjectHeader[][] _leaves;

    private HeaderRoot(Revision revision, ObjectHeader[][] leaves)
    {
        Revision = revision;
        _leaves = leaves;
    }

    /// <summary>All changes up to this revision are included.</summary>
    public Revision Revision { get; }

    public int Count => _leaves.Sum(leaf => leaf.Length);

    /// <param name="revision">The revision of the headers.</param>
    /// <param name="headers">Sorted by key.</param>
    public static HeaderRoot Of(Revision revision, IEnumerable<ObjectHeader> headers)
    {
        ObjectHeader[][] leaves = [.. headers.Chunk(LeafMax / 2)];
        return new HeaderRoot(revision, leaves.Length == 0 ? [[]] : leaves);
    }

    /// <summary>The same headers at a later revision without changes.</summary>
    public HeaderRoot At(Revision revision) => revision > Revision ? new HeaderRoot(revision, _leaves) : this;

    public HeaderRoot With(ObjectHeader header, Revision revision)
    {
        int leaf = FindLeaf(header.Key);
        int index = Find(_leaves[leaf], header.Key);
        ObjectHeader[] old = _leaves[leaf];
        return Replace(revision, leaf, index >= 0
            ? [.. old[..index], header, .. old[(index + 1)..]]
            : [.. old[..~index], header, .. old[~index..]]);
    }

    public HeaderRoot Without(string key, Revision revision)
    {
        int leaf = FindLeaf(key);
        int index = Find(_leaves[leaf], key);
        return index < 0
            ? At(revision)
            : Replace(revision, leaf, [.. _leaves[leaf][..index], .. _leaves[leaf][(index + 1)..]]);
    }

    /// <summary>Adds the headers that match a prefix and a selection.</summary>
    public void Collect(string prefix, Selection selection, List<ObjectHeader> into)
    {
        for (int leaf = FindLeaf(prefix); leaf < _leaves.Length; leaf++)
        {
            ObjectHeader[] headers = _leaves[leaf];
            // If the first and the last key of a leaf have the prefix, all between them do. Comparing them all would
            // take longer than the rest.
            bool isWhole = headers.Length > 0 && HasPrefix(headers[0], prefix) && HasPrefix(headers[^1], prefix);
            foreach (ObjectHeader header in headers)
            {
                if (!isWhole && !HasPrefix(header, prefix))
                {
                    if (string.CompareOrdinal(header.Key, prefix) > 0)
                    {
                        return;
                    }
                }
                else if (selection.Matches(header))
                {
                    into.Add(header);
                }
            }
        }
    }

    private static bool HasPrefix(ObjectHeader header, string prefix) =>
        header.Key.StartsWith(prefix, StringComparison.Ordinal);

    private static int Find(ObjectHeader[] leaf, string key)
    {
        int low = 0;
        int high = leaf.Length - 1;
        while (low <= high)
        {
            int middle = (low + high) / 2;
            int order = string.CompareOrdinal(leaf[middle].Key, key);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }

    /// <summary>The last leaf that begins at or before the key.</summary>
    private int FindLeaf(string key)
    {
        int low = 0;
        int high = _leaves.Length - 1;
        while (low < high)
        {
            int middle = (low + high + 1) / 2;
            bool isBefore = string.CompareOrdinal(_leaves[middle][0].Key, key) <= 0;
            (low, high) = isBefore ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    /// <summary>
    /// Removes a leaf that became empty, unless it is the only one, and splits one that grew too large.
    /// </summary>
    private HeaderRoot Replace(Revision revision, int leaf, ObjectHeader[] changed)
    {
        ObjectHeader[][] parts = changed.Length > LeafMax ? [changed[..(LeafMax / 2)], changed[(LeafMax / 2)..]]
            : changed.Length == 0 && _leaves.Length > 1 ? []
            : [changed];
        return new HeaderRoot(revision, [.. _leaves[..leaf], .. parts, .. _leaves[(leaf + 1)..]]);
    }
}
