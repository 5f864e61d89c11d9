namespace Keelson.Store.Indexes.Layout;

/// <summary>The keys or entries that a query covers, and their order.</summary>
/// <param name="End">The first key behind the range; empty if there is none.</param>
internal readonly record struct QueryRange(Bytes Start, Bytes End, bool IsDescending = false)
{
    public static Comparer<Bytes> Ascending { get; } = Comparer<Bytes>.Create(Compare);

    public bool IsEmpty => !End.IsEmpty && Compare(Start, End) >= 0;

    /// <summary>An empty range begins and ends at the same key, which etcd does not take for a single one.</summary>
    public KeyRange Keys => End.IsEmpty ? KeyRange.From(Start) : KeyRange.Between(Start, IsEmpty ? Start : End);

    public bool IsOfOneKey => End.Span is [.. var first, 0] && first.SequenceEqual(Start.Span);

    public Comparer<Bytes> Order => IsDescending ? Descending : Ascending;

    private static Comparer<Bytes> Descending { get; } = Comparer<Bytes>.Create(static (x, y) => Compare(y, x));

    public static QueryRange OfPrefix(Bytes prefix)
    {
        var keys = KeyRange.Prefix(prefix);
        return new QueryRange(keys.Start, keys.End.Span is [0] ? default : keys.End);
    }

    public static QueryRange OfKey(Bytes key) => new(key, (byte[])[.. key.Span, 0]);

    public bool Contains(Bytes key) => Compare(key, Start) >= 0 && (End.IsEmpty || Compare(key, End) < 0);

    public QueryRange Within(QueryRange other) =>
        other.End.IsEmpty ? From(other.Start) : From(other.Start).Before(other.End);

    public QueryRange From(Bytes start) => Compare(start, Start) > 0 ? this with { Start = start } : this;

    public QueryRange Before(Bytes end) => End.IsEmpty || Compare(end, End) < 0 ? this with { End = end } : this;

    /// <summary>What follows one of the range's keys, in its order.</summary>
    public QueryRange Behind(Bytes key) => IsDescending ? Before(key) : From(OfKey(key).End);

    /// <summary>The part up to one of the range's keys, in its order, and that key.</summary>
    public QueryRange UpTo(Bytes key) => IsDescending ? From(key) : Before(OfKey(key).End);

    /// <summary>The least range that has both.</summary>
    public QueryRange Span(QueryRange other) => new(
        Compare(Start, other.Start) < 0 ? Start : other.Start,
        End.IsEmpty || (!other.End.IsEmpty && Compare(End, other.End) > 0) ? End : other.End);

    /// <summary>The same keys behind a prefix. The range must have an end.</summary>
    public QueryRange Below(Bytes prefix) =>
        new(IndexLayout.Concat(prefix, Start), IndexLayout.Concat(prefix, End), IsDescending);

    private static int Compare(Bytes left, Bytes right) => left.Span.SequenceCompareTo(right.Span);
}
