using System.Net;
using System.Net.Sockets;

namespace Keelson.Base.Net;

/// <summary>
/// Opens every outgoing TCP connection. .NET tries a name's addresses one after the other, so one that drops packets
/// would use up the caller's time.
/// </summary>
internal static class TcpDialer
{
    /// <summary>The connection attempt delay of RFC 8305, section 8.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    /// <exception cref="SocketException">The name is not known, or none of its addresses accepts.</exception>
    public static async Task<Stream> OpenAsync(DnsEndPoint target, CancellationToken cancellation) =>
        new NetworkStream(await ConnectAsync(target, cancellation), ownsSocket: true);

    /// <inheritdoc cref="OpenAsync"/>
    public static async Task<Socket> ConnectAsync(DnsEndPoint target, CancellationToken cancellation)
    {
        IPAddress[] addresses = await HostAddresses.ResolveAsync(target.Host, cancellation);
        return await ConnectAsync(addresses, target.Port, source: null, cancellation);
    }

    /// <inheritdoc cref="OpenAsync"/>
    public static Task<Socket> ConnectAsync(IPEndPoint target, CancellationToken cancellation) =>
        ConnectAsync([target.Address], target.Port, source: null, cancellation);

    /// <param name="source">The address to connect from, within its family; null lets the system choose.</param>
    /// <inheritdoc cref="OpenAsync"/>
    public static async Task<Socket> ConnectAsync(
        IEnumerable<IPAddress> addresses, int port, IPAddress? source, CancellationToken cancellation)
    {
        Func<CancellationToken, Task<Socket>> AttemptAt(IPAddress address) =>
            token => AttemptAsync(new IPEndPoint(address, port), source, token);

        return Order(addresses, source) switch
        {
            [] => throw new SocketException((int)SocketError.NoData),
            [var only] => await AttemptAt(only)(cancellation),
            var all => await AttemptRace.RunAsync([.. all.Select(AttemptAt)], HeadStart, Explain, cancellation),
        };
    }

    /// <summary>For a socket that has to be made on a certain thread, such as one in a pod's network.</summary>
    public static Socket CreateSocket(IPEndPoint target) =>
        // Nagle's algorithm would delay small messages.
        new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };

    /// <summary>Connects a socket of <see cref="CreateSocket"/>, and disposes of it if that fails.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public static async Task<Socket> ConnectAsync(
        Socket socket, IPEndPoint target, IPAddress? source, CancellationToken cancellation)
    {
        try
        {
            if (source is not null)
            {
                socket.Bind(new IPEndPoint(source, 0));
            }

            await socket.ConnectAsync(target, cancellation);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The families take turns (RFC 8305, section 4). A source rules out the other family.</summary>
    internal static IPAddress[] Order(IEnumerable<IPAddress> addresses, IPAddress? source) =>
    [
        .. from family in addresses.SelectMany(Reachable).GroupBy(static address => address.AddressFamily)
           where source is null || source.AddressFamily == family.Key
           from each in family.Index()
           orderby each.Index
           select each.Item,
    ];

    /// <summary>As in Go, a wildcard stands for this machine.</summary>
    private static IPAddress[] Reachable(IPAddress address) => address switch
    {
        _ when address.Equals(IPAddress.Any) => [IPAddress.Loopback],
        _ when address.Equals(IPAddress.IPv6Any) => [IPAddress.IPv6Loopback, IPAddress.Loopback],
        _ => [address.Unmapped()],
    };

    /// <summary>That this machine lacks one family says nothing about the server.</summary>
    private static Exception Explain(Exception[] failures) => failures.MinBy(static each => each is SocketException
    {
        SocketErrorCode: SocketError.NetworkUnreachable or SocketError.AddressNotAvailable
            or SocketError.AddressFamilyNotSupported,
    })!;

    private static async Task<Socket> AttemptAsync(IPEndPoint target, IPAddress? source, CancellationToken end) =>
        await ConnectAsync(CreateSocket(target), target, source, end);
}
