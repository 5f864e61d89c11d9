using System.Net.Security;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>A connection to a port that serves both TLS and plain text.</summary>
internal static class TlsOrPlainConnection
{
    /// <summary>The type of a TLS client's first record (RFC 8446, section 5.1). HTTP begins with a letter.</summary>
    private const byte Handshake = 22;

    public static async Task RunAsync(
        ConnectionContext connection,
        Func<SslServerAuthenticationOptions> tls,
        ServedProtocols protocols)
    {
        Socket socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
        switch (await PeekAsync(socket, protocols.Options.HeadersTimeout))
        {
            case null:
                return;
            case Handshake:
                await TlsConnection.RunAsync(connection, tls, protocols);
                return;
            default:
                await PlainConnection.RunAsync(connection, protocols);
                return;
        }
    }

    /// <summary>Peeks at the first byte; null if none arrives in time.</summary>
    private static async Task<byte?> PeekAsync(Socket socket, TimeSpan timeLimit)
    {
        var first = new byte[1];
        using var timeout = new CancellationTokenSource(timeLimit);
        try
        {
            return await socket.ReceiveAsync(first, SocketFlags.Peek, timeout.Token) > 0 ? first[0] : null;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            return null;
        }
    }
}
