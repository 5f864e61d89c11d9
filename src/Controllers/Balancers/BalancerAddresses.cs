using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;

namespace Keelson.Controllers.Balancers;

/// <summary>The addresses that services of the type LoadBalancer can get.</summary>
public sealed class BalancerAddresses
{
    private readonly AddressSpan[] _parts;

    private BalancerAddresses(AddressSpan[] parts) => _parts = parts;

    /// <summary>Gives no address, and takes back those that were given.</summary>
    public static BalancerAddresses Empty { get; } = new([]);

    /// <summary>
    /// Reads networks (<c>192.168.1.240/28</c>), ranges (<c>192.168.1.240-192.168.1.249</c>) and single addresses, with
    /// commas between. A network's own address is left out, and so is its broadcast address.
    /// </summary>
    /// <exception cref="FormatException">A part is none of these.</exception>
    public static BalancerAddresses Parse(string text) =>
        new([.. text.Split(',', StringSplitOptions.TrimEntries).Select(ParsePart)]);

    public bool Contains(IPAddress address) =>
        Array.Exists(_parts, part => part.Overlaps(new(address.AddressFamily, NumberOf(address), 0)));

    public bool Overlaps(IPNetwork network) => Array.Exists(_parts, part => part.Overlaps(AllOf(network)));

    public override string ToString() => string.Join(',', _parts.Select(
        static part => part.LastOffset == 0 ? $"{part.At(0)}" : $"{part.At(0)}-{part.At(part.LastOffset)}"));

    /// <summary>In the configured order. There may be too many to enumerate.</summary>
    internal IEnumerable<IPAddress> Of(AddressFamily family)
    {
        foreach (AddressSpan part in _parts.Where(part => part.Family == family))
        {
            for (UInt128 index = 0; index <= part.LastOffset; index++)
            {
                yield return part.At(index);
            }
        }
    }

    private static AddressSpan ParsePart(string text)
    {
        AddressSpan part = text.Split('-', StringSplitOptions.TrimEntries) switch
        {
            [var one] when ParseAddress(one.Split('/')[0]) is { } named
                && IPText.TryParseNetwork(one, out IPNetwork network) && named.Equals(network.BaseAddress) =>
                HostsOf(AllOf(network)),
            [var one] when ParseAddress(one) is { } only => new AddressSpan(only.AddressFamily, NumberOf(only), 0),
            [var from, var to] when ParseAddress(from) is { } first && ParseAddress(to) is { } last
                && first.AddressFamily == last.AddressFamily && NumberOf(first) <= NumberOf(last) =>
                new AddressSpan(first.AddressFamily, NumberOf(first), NumberOf(last) - NumberOf(first)),
            _ => throw new FormatException($"\"{text}\" is neither a network such as 192.168.1.240/28 "
                + "nor a range such as 192.168.1.240-192.168.1.249"),
        };
        string[] special =
            ["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/64", "fe80::/10", "ff00::/8"];
        return Array.Find(special, network => part.Overlaps(AllOf(IPText.ParseNetwork(network)))) is { } found
            ? throw new FormatException($"\"{text}\" has addresses of {found}, at which no service can be reached")
            : part;
    }

    private static IPAddress? ParseAddress(string text) => IPText.TryParse(text, out IPAddress? one) ? one : null;

    private static UInt128 NumberOf(IPAddress address) =>
        address.GetAddressBytes().Aggregate(UInt128.Zero, static (sum, next) => (sum << 8) | next);

    private static AddressSpan AllOf(IPNetwork network)
    {
        int hostBits = (network.BaseAddress.GetAddressBytes().Length * 8) - network.PrefixLength;
        UInt128 more = hostBits == 0 ? 0 : UInt128.MaxValue >> (128 - hostBits);
        return new AddressSpan(network.BaseAddress.AddressFamily, NumberOf(network.BaseAddress), more);
    }

    private static AddressSpan HostsOf(AddressSpan network) => network.LastOffset < 3 ? network : network with
    {
        First = network.First + 1,
        LastOffset = network.LastOffset - (network.Family == AddressFamily.InterNetwork ? 2u : 1u),
    };

    /// <summary>A range: its first address and the number of addresses after it.</summary>
    private readonly record struct AddressSpan(AddressFamily Family, UInt128 First, UInt128 LastOffset)
    {
        public bool Overlaps(AddressSpan other) =>
            Family == other.Family && First <= other.First + other.LastOffset && other.First <= First + LastOffset;

        public IPAddress At(UInt128 index)
        {
            byte[] bytes = new byte[16];
            BinaryPrimitives.WriteUInt128BigEndian(bytes, First + index);
            return new IPAddress(Family == AddressFamily.InterNetwork ? bytes[^4..] : bytes);
        }
    }
}
