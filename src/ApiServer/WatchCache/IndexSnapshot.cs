using System.Collections.Immutable;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The attributes of a kind's objects as of one revision, sorted by key. Immutable: a change copies one leaf and the
/// path to it.
/// </summary>
internal sealed class IndexSnapshot
{
    private const int LeafMax = 256;

    private readonly ImmutableList<SelectorAttributes[]> _leaves;

    private IndexSnapshot(Revision revision, ImmutableList<SelectorAttributes[]> leaves, int count)
    {
        Revision = revision;
        _leaves = leaves;
        Count = count;
    }

    public static IndexSnapshot Empty { get; } = Of(default, []);

    /// <summary>All changes up to this revision are included.</summary>
    public Revision Revision { get; }

    public int Count { get; }

    /// <param name="revision">The revision of the attributes.</param>
    /// <param name="entries">Sorted by key.</param>
    public static IndexSnapshot Of(Revision revision, IEnumerable<SelectorAttributes> entries)
    {
        ImmutableList<SelectorAttributes[]> leaves = [.. entries.Chunk(LeafMax / 2)];
        return new IndexSnapshot(revision, leaves.IsEmpty ? [[]] : leaves, leaves.Sum(static leaf => leaf.Length));
    }

    /// <summary>The same attributes at a later revision without changes.</summary>
    public IndexSnapshot At(Revision revision) =>
        revision > Revision ? new IndexSnapshot(revision, _leaves, Count) : this;

    public SelectorAttributes? Find(string key) =>
        _leaves[FindLeaf(key)] is var leaf && Find(leaf, key) is >= 0 and var index ? leaf[index] : null;

    public IndexSnapshot With(SelectorAttributes attributes, Revision revision)
    {
        int leaf = FindLeaf(attributes.Key);
        int index = Find(_leaves[leaf], attributes.Key);
        ReadOnlySpan<SelectorAttributes> old = _leaves[leaf];
        return Replace(revision, leaf, index >= 0
            ? [.. old[..index], attributes, .. old[(index + 1)..]]
            : [.. old[..~index], attributes, .. old[~index..]]);
    }

    public IndexSnapshot Without(string key, Revision revision)
    {
        int leaf = FindLeaf(key);
        int index = Find(_leaves[leaf], key);
        return index < 0
            ? At(revision)
            : Replace(revision, leaf, [.. _leaves[leaf][..index], .. _leaves[leaf][(index + 1)..]]);
    }

    /// <summary>Adds the attributes that match a prefix and a selection.</summary>
    public void Collect(string prefix, SelectionPredicate selection, List<SelectorAttributes> into)
    {
        for (int leaf = FindLeaf(prefix); leaf < _leaves.Count; leaf++)
        {
            SelectorAttributes[] entries = _leaves[leaf];
            // If the first and the last key of a leaf have the prefix, all between them do. Comparing them all would
            // take longer than the rest.
            bool isWhole = entries.Length > 0 && HasPrefix(entries[0], prefix) && HasPrefix(entries[^1], prefix);
            foreach (SelectorAttributes attributes in entries)
            {
                if (!isWhole && !HasPrefix(attributes, prefix))
                {
                    if (string.CompareOrdinal(attributes.Key, prefix) > 0)
                    {
                        return;
                    }
                }
                else if (selection.Matches(attributes))
                {
                    into.Add(attributes);
                }
            }
        }
    }

    /// <summary>Whether the key after an existing one has a prefix.</summary>
    public bool IsFollowed(string key, string prefix)
    {
        int leaf = FindLeaf(key);
        int next = Find(_leaves[leaf], key) + 1;
        return next < _leaves[leaf].Length
            ? HasPrefix(_leaves[leaf][next], prefix)
            : leaf + 1 < _leaves.Count && HasPrefix(_leaves[leaf + 1][0], prefix);
    }

    private static bool HasPrefix(SelectorAttributes attributes, string prefix) =>
        attributes.Key.StartsWith(prefix, StringComparison.Ordinal);

    private static int Find(SelectorAttributes[] leaf, string key)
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
        int high = _leaves.Count - 1;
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
    private IndexSnapshot Replace(Revision revision, int leaf, SelectorAttributes[] changed)
    {
        SelectorAttributes[][] parts = changed.Length > LeafMax ? [changed[..(LeafMax / 2)], changed[(LeafMax / 2)..]]
            : changed.Length == 0 && _leaves.Count > 1 ? []
            : [changed];
        int count = Count + changed.Length - _leaves[leaf].Length;
        ImmutableList<SelectorAttributes[]> leaves =
            parts is [_] ? _leaves.SetItem(leaf, changed) : _leaves.RemoveAt(leaf).InsertRange(leaf, parts);
        return new IndexSnapshot(revision, leaves, count);
    }
}
