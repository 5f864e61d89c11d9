namespace Keelson.Etcd;

/// <summary>
/// The keys from <paramref name="Key"/> up to, but not including, <paramref name="RangeEnd"/>. As in etcd, an empty end
/// means only the key itself, and the end "\0" means all keys from the key on.
/// </summary>
public readonly record struct KeyBounds(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> RangeEnd)
{
    private static readonly byte[] Zero = [0];

    public static readonly KeyBounds All = new(Zero, Zero);

    public static KeyBounds Single(ReadOnlyMemory<byte> key) => new(key, default);

    public static KeyBounds From(ReadOnlyMemory<byte> key) => new(key, Zero);

    /// <summary>All keys that begin with <paramref name="prefix"/>; all keys if it is empty.</summary>
    public static KeyBounds Prefix(ReadOnlyMemory<byte> prefix)
    {
        ReadOnlySpan<byte> span = prefix.Span;
        int last = span.LastIndexOfAnyExcept((byte)0xFF);
        if (last < 0)
        {
            // The prefix has only 0xFF bytes, so all later keys begin with it too.
            return prefix.IsEmpty ? All : From(prefix);
        }

        byte[] end = span[..(last + 1)].ToArray();
        end[last]++;
        return new KeyBounds(prefix, end);
    }
}
