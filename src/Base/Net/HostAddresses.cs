using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;

namespace Keelson.Base.Net;

/// <summary>Finds the addresses of hosts, in the form in which they are compared and logged.</summary>
internal static class HostAddresses
{
    /// <summary>Any port will do: connecting a UDP socket sends nothing.</summary>
    private const int DiscardPort = 9;

    /// <summary>A socket for both families shows an IPv4 address as ::ffff:a.b.c.d.</summary>
    public static IPAddress Unmapped(this IPAddress address) =>
        address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    /// <inheritdoc cref="Unmapped(IPAddress)"/>
    public static EndPoint? Unmapped(this EndPoint? endPoint) =>
        endPoint is IPEndPoint ip ? new IPEndPoint(ip.Address.Unmapped(), ip.Port) : endPoint;

    public static bool IsWildcard(this IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>Null if the host of a URL is a name. There, "%25" begins the zone of an address (RFC 6874).</summary>
    public static IPAddress? Parse(string host)
    {
        string text = host.Split("%25") is [var bare, not ("" or "]") and var zone] ? $"{bare}%{zone}" : host;
        return IPText.TryParse(text, out IPAddress? address) ? address.Unmapped() : null;
    }

    /// <summary>In the system's order of preference.</summary>
    /// <exception cref="SocketException">The name is not known.</exception>
    public static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellation)
    {
        if (Parse(host) is { } address)
        {
            return [address];
        }

        // An image may have no /etc/hosts, and no name server is to be asked for this name (RFC 6761, 6.3).
        if (host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
        {
            return [IPAddress.Loopback, IPAddress.IPv6Loopback];
        }

        try
        {
            // The system's lookup cannot be cancelled once it has begun.
            IPAddress[] found = await Dns.GetHostAddressesAsync(host, cancellation).WaitAsync(cancellation);
            return [.. found.Select(Unmapped).Distinct()];
        }
        catch (ArgumentException)
        {
            throw new SocketException((int)SocketError.HostNotFound);
        }
    }

    /// <summary>Empty if the name is not known.</summary>
    public static async Task<IPAddress[]> FindAsync(string host, CancellationToken cancellation)
    {
        try
        {
            return await ResolveAsync(host, cancellation);
        }
        catch (SocketException)
        {
            return [];
        }
    }

    /// <summary>The address from which this machine reaches another; null without a route.</summary>
    public static IPAddress? SourceFor(IPAddress target)
    {
        try
        {
            using var socket = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(target, DiscardPort);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
