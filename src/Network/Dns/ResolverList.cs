using Keelson.Base.Codec;

namespace Keelson.Network.Dns;

/// <summary>Reads the machine's resolvers from the text of a resolv.conf.</summary>
internal static class ResolverList
{
    /// <summary>The C library has the same limit.</summary>
    public const int CountMax = 3;

    private const int DnsPort = 53;

    /// <param name="text">An address in it may have a port, as in "127.0.0.1:5353".</param>
    /// <param name="own">Where this server listens: it would ask itself for ever.</param>
    public static IPEndPoint[] Parse(string text, IReadOnlyList<IPEndPoint> own) =>
    [
        .. text.Split('\n').Select(ParseLine).OfType<IPEndPoint>()
            .Where(resolver => !own.Any(listener => Reaches(resolver, listener))).Distinct().Take(CountMax),
    ];

    private static IPEndPoint? ParseLine(string line)
    {
        string[] words = line.Split('#', ';')[0].Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries);
        if (words is not ["nameserver", string word, ..] || !IPText.TryParseEndPoint(word, out IPEndPoint? resolver))
        {
            return null;
        }

        IPAddress address = resolver.Address.IsIPv4MappedToIPv6 ? resolver.Address.MapToIPv4() : resolver.Address;
        return new IPEndPoint(
            address.Equals(IPAddress.Any) ? IPAddress.Loopback
            : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
            : address,
            resolver.Port == 0 ? DnsPort : resolver.Port);
    }

    private static bool Reaches(IPEndPoint resolver, IPEndPoint listener) =>
        resolver.Equals(listener)
        || (resolver.Port == listener.Port && IPAddress.IsLoopback(resolver.Address)
            && listener.Address.Equals(resolver.Address.Family.AnyAddress));
}
