namespace Keelson.Store;

/// <summary>
/// A selection of keys: one key, a prefix, an interval, or all. It follows the rules of etcd's key and range_end.
/// </summary>
public readonly record struct KeyRange
{
    private static readonly byte[] Zero = [0];

    private KeyRange(Bytes start, Bytes end, bool isConverted = false)
    {
        Start = start;
        End = end;
        MayMeanPrefix = isConverted && start.Span.EndsWith((byte)'/');
    }

    /// <summary>The first key.</summary>
    public Bytes Start { get; }

    /// <summary>The first key after the range; empty for a single key, and one zero byte for "to the end".</summary>
    public Bytes End { get; }

    /// <summary>Whether the range is a single key only by implicit conversion, and ends like a prefix.</summary>
    internal bool MayMeanPrefix { get; }

    /// <summary>Every key.</summary>
    public static KeyRange All => new(Zero, Zero);

    /// <summary>One key.</summary>
    public static KeyRange Single(Bytes key) => new(key, default);

    /// <summary>The keys from <paramref name="start"/> up to, not including, <paramref name="end"/>.</summary>
    public static KeyRange Between(Bytes start, Bytes end) => new(start, end);

    /// <summary>All keys ≥ <paramref name="start"/>.</summary>
    public static KeyRange From(Bytes start) => new(start, Zero);

    /// <summary>All keys that begin with <paramref name="prefix"/>; every key when it is empty.</summary>
    public static KeyRange Prefix(Bytes prefix)
    {
        if (prefix.IsEmpty)
        {
            return All;
        }

        int last = prefix.Span.LastIndexOfAnyExcept((byte)0xFF);
        if (last < 0)
        {
            return From(prefix);
        }

        byte[] end = prefix.Span[..(last + 1)].ToArray();
        end[last]++;
        return new KeyRange(prefix, end);
    }

    /// <summary>One key, even if it ends with a slash: see <see cref="Prefix"/>.</summary>
    public static implicit operator KeyRange(Bytes key) => new(key, default, isConverted: true);

    /// <summary>One key, even if it ends with a slash: see <see cref="Prefix"/>.</summary>
    public static implicit operator KeyRange(string key) => new(key, default, isConverted: true);

    /// <summary>One key, for languages without conversions.</summary>
    public static KeyRange FromBytes(Bytes key) => Single(key);

    /// <summary>One key, for languages without conversions.</summary>
    public static KeyRange FromString(string key) => Single(key);

    public bool Equals(KeyRange other) => Start == other.Start && End == other.End;

    public override int GetHashCode() => unchecked((31 * Start.GetHashCode()) + End.GetHashCode());
}
