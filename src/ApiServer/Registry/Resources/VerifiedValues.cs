namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// Hashes of stored values that are known to decode, so that responses can copy them unchecked. Anyone with access to
/// the store can edit a value, and one bad item would make a whole list unreadable for its client.
/// </summary>
/// <remarks>
/// A set-associative cache of 2 MiB, without locks: a lost entry only costs one more decoding. Whether bytes decode
/// does not depend on the server, so all servers of a process share it.
/// </remarks>
internal static class VerifiedValues
{
    private const int Ways = 8;
    private const int Sets = 1 << 16;

    private static readonly uint[] Tags = new uint[Sets * Ways];

    public static bool Contains(ReadOnlySpan<byte> value) => SetOf(value, out uint tag).Contains(tag);

    public static void Add(ReadOnlySpan<byte> value)
    {
        Span<uint> set = SetOf(value, out uint tag);
        if (!set.Contains(tag))
        {
            set[..^1].CopyTo(set[1..]);
            set[0] = tag;
        }
    }

    private static Span<uint> SetOf(ReadOnlySpan<byte> value, out uint tag)
    {
        ulong hash = Hash64.Compute(value);
        // Zero marks a free entry.
        tag = (uint)(hash >> 32) | 1;
        return Tags.AsSpan((int)(hash % Sets) * Ways, Ways);
    }
}
