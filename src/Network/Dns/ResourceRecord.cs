using System.Buffers.Binary;
using System.Text;

namespace Keelson.Network.Dns;

/// <summary>
/// A record of the class Internet. Its data is <paramref name="Head"/>, <paramref name="Targets"/> and
/// <paramref name="Tail"/>: names stand apart, because each message compresses them in its own way.
/// </summary>
/// <param name="Type">Any number.</param>
/// <param name="Ttl">Seconds for which it may be kept.</param>
/// <param name="Head">The data before the names; all of it for types without any.</param>
/// <param name="Targets">The names in the data.</param>
/// <param name="Tail">The data behind them.</param>
internal sealed record ResourceRecord(
    string Name, RecordType Type, uint Ttl, byte[] Head, string[] Targets, byte[] Tail)
{
    /// <summary>Short, because clients are not notified of changes, and asking again needs no network hop.</summary>
    public const uint ClusterTtl = 5;

    private const int SoaNumbersBytes = 20;

    /// <summary>For how long the absence of a record may be kept (RFC 2308); null unless this is an SOA.</summary>
    public uint? NegativeTtl => Type == RecordType.Soa && Tail.Length == SoaNumbersBytes
        ? Math.Min(Ttl, BinaryPrimitives.ReadUInt32BigEndian(Tail.AsSpan(^sizeof(uint))))
        : null;

    public static ResourceRecord Address(string name, IPAddress address) => new(
        name, address.Family == IPFamily.IPv4 ? RecordType.A : RecordType.Aaaa, ClusterTtl,
        address.GetAddressBytes(), [], []);

    /// <summary>A CNAME, NS or PTR record.</summary>
    public static ResourceRecord Link(string name, RecordType type, string target) =>
        new(name, type, ClusterTtl, [], [target], []);

    /// <summary>All servers have the priority 0 and the weight 100.</summary>
    public static ResourceRecord Server(string name, ushort port, string target) =>
        new(name, RecordType.Srv, ClusterTtl, [0, 0, 0, 100, (byte)(port >> 8), (byte)(port & 0xff)], [target], []);

    public static ResourceRecord Text(string name, string text) =>
        new(name, RecordType.Txt, ClusterTtl, [(byte)text.Length, .. Encoding.ASCII.GetBytes(text)], [], []);

    /// <summary>Only the last number matters: the others are for zone transfers, which are not supported.</summary>
    public static ResourceRecord StartOfAuthority(string zone, string server)
    {
        ReadOnlySpan<uint> numbers = [1, 7200, 1800, 86_400, ClusterTtl];
        byte[] tail = new byte[SoaNumbersBytes];
        for (int index = 0; index < numbers.Length; index++)
        {
            BinaryPrimitives.WriteUInt32BigEndian(tail.AsSpan(index * sizeof(uint)), numbers[index]);
        }

        return new ResourceRecord(zone, RecordType.Soa, ClusterTtl, [], [server, $"hostmaster.{zone}"], tail);
    }
}
