namespace Keelson.Store.SnapshotFiles;

/// <summary>
/// Builds the B+tree of one bucket from entries in ascending order. Children come before parents, so the file is
/// written sequentially. Holds one page per level in memory.
/// </summary>
internal sealed class BoltTreeBuilder(BoltPageStream pages)
{
    // bbolt stores buckets of up to a quarter of a page inline. Larger ones have pages of their own.
    private const int InlineBytesMax = BoltFormat.PageBytes / 4;

    private readonly BoltPageBuilder _leaf = new(isLeaf: true);
    private readonly List<BoltPageBuilder> _branches = [];

    /// <summary>
    /// Adds an entry, which must have the greatest key so far. Returns the space for its value; empty while measuring.
    /// </summary>
    public Span<byte> Add(uint flags, ReadOnlySpan<byte> key, int valueLength)
    {
        if (_leaf.Count > 0 && !_leaf.Fits(key.Length, valueLength))
        {
            AddToParent(0, _leaf);
        }

        return _leaf.AddEntry(flags, key, valueLength, pages.Measuring);
    }

    /// <summary>Whether the bucket is small enough to be stored in its parent's value.</summary>
    public bool IsInline => _branches.Count == 0 && _leaf.UsedBytes <= InlineBytesMax;

    public int InlineBytes => _leaf.UsedBytes;

    public void WriteInline(Span<byte> destination) => _leaf.WriteInline(destination);

    /// <summary>Appends the remaining pages and returns the id of the root page.</summary>
    public long Finish()
    {
        if (_branches.Count == 0)
        {
            return _leaf.Flush(pages);
        }

        AddToParent(0, _leaf);
        // Flushing a level may add a new one above. The top level has one child if everything below fits into one page.
        int level = 0;
        while (level + 1 < _branches.Count || _branches[level].Count > 1)
        {
            if (_branches[level].Count > 0)
            {
                AddToParent(level + 1, _branches[level]);
            }

            level++;
        }

        return _branches[level].OnlyChild;
    }

    private void AddToParent(int level, BoltPageBuilder page)
    {
        if (level == _branches.Count)
        {
            _branches.Add(new BoltPageBuilder(isLeaf: false));
        }

        BoltPageBuilder parent = _branches[level];
        if (parent.Count > 1 && !parent.Fits(page.FirstKey.Length, 0))
        {
            AddToParent(level + 1, parent);
        }

        byte[] firstKey = page.FirstKey.ToArray();
        parent.AddChild(firstKey, page.Flush(pages));
    }
}
