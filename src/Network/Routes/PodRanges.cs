using System.Buffers.Binary;

namespace Keelson.Network.Routes;

/// <summary>
/// How a node uses its range. In 10.244.1.0/24, .0 is the end of its tunnels, .1 is the node as its pods see it,
/// pods have .2 to .254, and at .255 it relays WireGuard.
/// </summary>
internal static class PodRanges
{
    /// <summary>
    /// Treats overlapping networks as equal, so that a sorted set of disjoint ones finds an overlap quickly.
    /// </summary>
    public static Comparer<IPNetwork> ByAddress { get; } = Comparer<IPNetwork>.Create(static (one, other) =>
        Overlap(one, other) ? 0 : SortKeyOf(one.BaseAddress).CompareTo(SortKeyOf(other.BaseAddress)));

    public static bool Overlap(IPNetwork one, IPNetwork other) => one.BaseAddress.Family == other.BaseAddress.Family
        && (one.Contains(other.BaseAddress) || other.Contains(one.BaseAddress));

    /// <summary>The network that has only this address.</summary>
    public static IPNetwork Only(IPAddress address) => new(address, BitsOf(address));

    public static IPAddress GatewayOf(IPNetwork range) => At(range, 1);

    /// <summary>The address after those of pods.</summary>
    public static IPAddress LastOf(IPNetwork range) => At(range, CapacityOf(range) + 2);

    /// <summary>Counts up from one range to the next of the same size.</summary>
    public static UInt128 IndexOf(IPNetwork range) =>
        NumberOf(range.BaseAddress) >> (BitsOf(range.BaseAddress) - range.PrefixLength);

    /// <summary>How many pods fit; of a huge range, 2^32 addresses are used.</summary>
    public static long CapacityOf(IPNetwork range) =>
        Math.Max(0, (1L << Math.Min(BitsOf(range.BaseAddress) - range.PrefixLength, 32)) - 3);

    /// <summary>The addresses for pods, each once: those after <paramref name="last"/>, then those before.</summary>
    public static IEnumerable<IPAddress> After(IPNetwork range, IPAddress? last)
    {
        long count = CapacityOf(range);
        UInt128 offset = last is not null && range.Contains(last) ? NumberOf(last) - NumberOf(range.BaseAddress) : 0;
        long start = offset >= 2 && offset <= (ulong)count ? (long)offset - 1 : 0;
        for (long step = 0; step < count; step++)
        {
            yield return At(range, 2 + ((start + step) % count));
        }
    }

    private static int BitsOf(IPAddress address) => address.Family == IPFamily.IPv4 ? 32 : 128;

    private static (IPFamily Family, UInt128 Number) SortKeyOf(IPAddress address) =>
        (address.Family, NumberOf(address));

    private static UInt128 NumberOf(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        _ = address.TryWriteBytes(bytes[(16 - (BitsOf(address) / 8))..], out _);
        return BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }

    private static IPAddress At(IPNetwork range, long offset)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, NumberOf(range.BaseAddress) + (ulong)offset);
        return new IPAddress(bytes[(16 - (BitsOf(range.BaseAddress) / 8))..]);
    }
}
