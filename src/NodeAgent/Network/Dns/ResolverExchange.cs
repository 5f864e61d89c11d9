using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Keelson.Base.Net;
using Keelson.Network.Dns;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>
/// One question to one resolver. Against forged answers each query has a random id and a socket of its own, whose port
/// the kernel chooses at random and which takes nothing from others.
/// </summary>
internal static class ResolverExchange
{
    /// <returns>Null if the resolver cannot be reached, or has not answered before the cancellation.</returns>
    public static async Task<DnsMessage?> QueryAsync(
        IPEndPoint resolver, UpstreamQuery question, CancellationToken cancellation)
    {
        try
        {
            DnsMessage query = question.ToQuery(CreateId(), hasEdns: true);
            DnsMessage response = await QueryUdpAsync(resolver, query, cancellation);
            if (response is { Code: ResponseCode.FormErr or ResponseCode.NotImp, Edns: null })
            {
                // RFC 6891, section 7: this is how a resolver without EDNS support answers.
                query = question.ToQuery(CreateId(), hasEdns: false);
                response = await QueryUdpAsync(resolver, query, cancellation);
            }

            return response.Has(HeaderBits.Truncated) ? await QueryTcpAsync(resolver, query, cancellation) : response;
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            return null;
        }
    }

    public static ushort CreateId() => (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue + 1);

    /// <param name="socket">A new one.</param>
    /// <exception cref="SocketException">The resolver cannot be reached.</exception>
    public static async Task<DnsMessage> QueryUdpAsync(
        Socket socket, IPEndPoint resolver, DnsMessage query, CancellationToken cancellation)
    {
        await socket.ConnectAsync(resolver, cancellation);
        byte[] buffer = new byte[Responses.DatagramBytesMax];
        await socket.SendAsync(buffer.AsMemory(0, DnsWriter.Write(query, buffer)), cancellation);
        while (true)
        {
            int length = await socket.ReceiveAsync(buffer, cancellation);
            if (DnsReader.Read(buffer.AsSpan(0, length)) is { } response
                && UpstreamQuery.IsResponse(response, query))
            {
                return response;
            }
        }
    }

    private static async Task<DnsMessage> QueryUdpAsync(
        IPEndPoint resolver, DnsMessage query, CancellationToken cancellation)
    {
        using var socket = new Socket(resolver.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        return await QueryUdpAsync(socket, resolver, query, cancellation);
    }

    private static async Task<DnsMessage?> QueryTcpAsync(
        IPEndPoint resolver, DnsMessage query, CancellationToken cancellation)
    {
        using Socket socket = await TcpDialer.ConnectAsync(resolver, cancellation);
        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(StreamFrames.Of(query), cancellation);
        byte[]? bytes = await StreamFrames.ReadAsync(stream, DnsMessage.BytesMax, cancellation);
        return DnsReader.Read(bytes) is { } response && UpstreamQuery.IsResponse(response, query)
            ? response
            : null;
    }
}
