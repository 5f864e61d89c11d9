using Keelson.Store.Requests;

namespace Keelson.StoreServer.Access;

/// <summary>Keys that a user may read, or write: ranges that overlap or touch are one.</summary>
internal sealed class KeyRanges
{
    private readonly List<(byte[] Start, byte[]? End)> _ranges = [];

    /// <param name="ranges">Each with its start and exclusive end; a null end means no upper bound.</param>
    public KeyRanges(IEnumerable<(byte[] Start, byte[]? End)> ranges)
    {
        foreach ((byte[] start, byte[]? end) in ranges.Order(Comparer<(byte[] Start, byte[]? End)>.Create(
            static (left, right) => left.Start.AsSpan().SequenceCompareTo(right.Start))))
        {
            Add(start, end);
        }
    }

    /// <summary>Ascending and disjoint; a range without an end has every key from its start on.</summary>
    public IReadOnlyList<(byte[] Start, byte[]? End)> All => _ranges;

    /// <summary>The ranges that contain any of these keys, each of which must be in some range.</summary>
    public IReadOnlyList<(byte[] Start, byte[]? End)> With(IEnumerable<byte[]> keys) =>
        [.. keys.Select(key => FindLast(key)).Distinct().Order().Select(index => _ranges[index])];

    /// <summary>
    /// Whether all keys of the interval are among these. An empty interval must begin and end within them as well.
    /// </summary>
    public bool Contain(KeyInterval keys)
    {
        int index = FindLast(keys.Start);
        if (index < 0)
        {
            return false;
        }

        byte[]? end = _ranges[index].End;
        return end is null
            || (keys.Start.SequenceCompareTo(end) < 0
                && (keys.IsSingleKey || (!keys.ToEnd && keys.End.SequenceCompareTo(end) <= 0)));
    }

    private void Add(byte[] start, byte[]? end)
    {
        if (_ranges.Count == 0 || (_ranges[^1].End is { } before && before.AsSpan().SequenceCompareTo(start) < 0))
        {
            _ranges.Add((start, end));
            return;
        }

        byte[]? last = _ranges[^1].End;
        bool isLonger = last is not null && (end is null || end.AsSpan().SequenceCompareTo(last) > 0);
        _ranges[^1] = (_ranges[^1].Start, isLonger ? end : last);
    }

    /// <summary>The last range that begins at or before the key; -1 if there is none.</summary>
    private int FindLast(ReadOnlySpan<byte> key)
    {
        int low = 0;
        int high = _ranges.Count - 1;
        while (low <= high)
        {
            int middle = (low + high) / 2;
            if (_ranges[middle].Start.AsSpan().SequenceCompareTo(key) <= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return high;
    }
}
