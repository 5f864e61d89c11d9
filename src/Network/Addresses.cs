using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Objects.CoreV1;

namespace Keelson.Network;

/// <summary>
/// Parses addresses and networks from API objects. Invalid ones are skipped, so that a plan never fails.
/// </summary>
internal static class Addresses
{
    extension(IPAddress address)
    {
        public IPFamily Family => address.AddressFamily == AddressFamily.InterNetwork ? IPFamily.IPv4 : IPFamily.IPv6;
    }

    extension(IPFamily family)
    {
        public IPAddress AnyAddress => family == IPFamily.IPv4 ? IPAddress.Any : IPAddress.IPv6Any;

        /// <summary>The network of all its addresses, as a default route has it.</summary>
        public IPNetwork AnyNetwork => new(family.AnyAddress, 0);
    }

    public static IPAddress? Parse(string? text) =>
        !IPText.TryParse(text, out IPAddress? address) ? null
        : address.IsIPv4MappedToIPv6 ? address.MapToIPv4()
        : new IPAddress(address.GetAddressBytes());

    public static IEnumerable<IPAddress> ParseAll(IEnumerable<string>? texts) =>
        (texts ?? []).Select(Parse).OfType<IPAddress>();

    public static IEnumerable<IPAddress> OfNode(Node node) =>
        ParseAll(node.Status.Addresses?.Select(static address => address.Address));

    public static IEnumerable<IPNetwork> ParseNetworks(IEnumerable<string>? texts)
    {
        foreach (string text in texts ?? [])
        {
            if (IPText.TryParseNetwork(text.Trim(), out IPNetwork network))
            {
                yield return network;
            }
        }
    }
}
