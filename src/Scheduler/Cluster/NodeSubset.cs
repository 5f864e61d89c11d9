namespace Keelson.Scheduler.Cluster;

/// <summary>
/// Some nodes, as lists of slots that are read as one and not copied. A node may be in several of them. Valid until the
/// nodes change.
/// </summary>
internal sealed class NodeSubset
{
    private readonly IReadOnlyList<int>[] _parts;

    /// <summary>The position at which each part begins.</summary>
    private readonly int[] _starts;

    public NodeSubset(params IEnumerable<IReadOnlyList<int>> parts)
    {
        _parts = [.. parts.Where(static part => part.Count > 0)];
        _starts = new int[_parts.Length];
        for (int part = 0; part < _parts.Length; part++)
        {
            _starts[part] = Count;
            Count += _parts[part].Count;
        }
    }

    public int Count { get; }

    public IEnumerable<int> Slots => _parts.SelectMany(static part => part);

    public int this[int position]
    {
        get
        {
            int found = _starts.AsSpan().BinarySearch(position);
            int part = found < 0 ? ~found - 1 : found;
            return _parts[part][position - _starts[part]];
        }
    }

    /// <summary>For conditions that must all hold. Here and below, null stands for all nodes.</summary>
    public static NodeSubset? Smallest(params IEnumerable<NodeSubset?> subsets) =>
        subsets.OfType<NodeSubset>().MinBy(static subset => subset.Count);

    /// <summary>For conditions of which one must hold.</summary>
    public static NodeSubset? Union(IEnumerable<NodeSubset?> subsets)
    {
        List<IReadOnlyList<int>> parts = [];
        foreach (NodeSubset? subset in subsets)
        {
            if (subset is null)
            {
                return null;
            }

            parts.AddRange(subset._parts);
        }

        return new(parts);
    }
}
