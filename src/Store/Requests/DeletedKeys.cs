namespace Keelson.Store.Requests;

/// <summary>
/// A set of key intervals with a lookup. Additions and lookups alternate and are both fast: most intervals are sorted
/// and disjoint, and the latest few are in a short list (a request may contain 125,000 nested operations).
/// </summary>
internal sealed class DeletedKeys
{
    private const int WaitingMax = 64;

    private readonly List<Interval> _waiting = [];
    private List<Interval> _sorted = [];

    public bool IsEmpty => _sorted.Count == 0 && _waiting.Count == 0;

    /// <summary>
    /// Adds the keys of a DeleteRangeRequest. etcd compares the range_end "\0" literally here, so that a deletion to
    /// the end overlaps with nothing (etcd 3.5, api/v3rpc/key.go: checkIntervals). The result must be the same.
    /// </summary>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd)
    {
        byte[] start = key.ToArray();
        // A single key is the interval from the key to its successor.
        byte[] end = rangeEnd.IsEmpty ? [.. start, 0] : rangeEnd.ToArray();
        if (end.AsSpan().SequenceCompareTo(start) > 0)
        {
            Add(new Interval(start, end));
        }
    }

    public void AddAll(DeletedKeys other)
    {
        other._sorted.ForEach(Add);
        other._waiting.ForEach(Add);
    }

    public bool Contains(ReadOnlySpan<byte> key)
    {
        foreach (Interval interval in _waiting)
        {
            if (interval.Contains(key))
            {
                return true;
            }
        }

        int after = FirstStartingAfter(key);
        return after > 0 && _sorted[after - 1].Contains(key);
    }

    private void Add(Interval interval)
    {
        _waiting.Add(interval);
        // The short list may grow with the sorted one, so that merges become rarer as they become more expensive.
        if (_waiting.Count >= WaitingMax + (int)Math.Sqrt(_sorted.Count))
        {
            Merge();
        }
    }

    private void Merge()
    {
        _waiting.Sort(static (left, right) => left.Start.AsSpan().SequenceCompareTo(right.Start));
        List<Interval> merged = new(_sorted.Count + _waiting.Count);
        int sorted = 0;
        foreach (Interval interval in _waiting)
        {
            while (sorted < _sorted.Count && _sorted[sorted].Start.AsSpan().SequenceCompareTo(interval.Start) <= 0)
            {
                Append(merged, _sorted[sorted++]);
            }

            Append(merged, interval);
        }

        for (; sorted < _sorted.Count; sorted++)
        {
            Append(merged, _sorted[sorted]);
        }

        _sorted = merged;
        _waiting.Clear();
    }

    /// <summary>
    /// Intervals come in order of their starts. One that overlaps or touches the last is joined with it.
    /// </summary>
    private static void Append(List<Interval> merged, Interval next)
    {
        if (merged.Count > 0 && merged[^1].End.AsSpan().SequenceCompareTo(next.Start) >= 0)
        {
            Interval last = merged[^1];
            bool reachesFurther = next.End.AsSpan().SequenceCompareTo(last.End) > 0;
            merged[^1] = reachesFurther ? last with { End = next.End } : last;
            return;
        }

        merged.Add(next);
    }

    private int FirstStartingAfter(ReadOnlySpan<byte> key)
    {
        int low = 0;
        int high = _sorted.Count;
        while (low < high)
        {
            int middle = (low + high) >> 1;
            bool isAfter = _sorted[middle].Start.AsSpan().SequenceCompareTo(key) > 0;
            if (!isAfter)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private readonly record struct Interval(byte[] Start, byte[] End)
    {
        public bool Contains(ReadOnlySpan<byte> key) =>
            key.SequenceCompareTo(Start) >= 0 && key.SequenceCompareTo(End) < 0;
    }
}
