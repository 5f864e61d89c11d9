using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Keelson.Rpc.Server.Connections;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Keelson.Rpc.Server;

/// <summary>
/// TLS for a connection. Kestrel's own implementation needs a service container. This one does the same handshake
/// without it, and requests the options for each connection, so that renewed certificates need no restart.
/// </summary>
internal static class TlsConnection
{
    /// <summary>One queue for all servers of the process, as the thread pool is.</summary>
    private static readonly HandshakeQueue Handshakes = new(16 * Environment.ProcessorCount);

    public static async Task RunAsync(
        ConnectionContext connection,
        Func<SslServerAuthenticationOptions> tls,
        ServedProtocols protocols)
    {
        HttpServerOptions options = protocols.Options;
        var own = (SocketConnection)connection.Features.GetRequiredFeature<IConnectionSocketFeature>();
        NetworkStream encrypted =
            options.HasBriefCalls || options.UsesSpareSocketThreads ? own.OpenStream() : new NetworkStream(own.Socket);
        await using var stream = new SslStream(encrypted, leaveInnerStreamOpen: false);
        try
        {
            await AuthenticateAsync(stream, tls(), options.HeadersTimeout);
        }
        catch (AuthenticationException exception)
        {
            options.ConnectionObserver?.Rejected($"{connection.RemoteEndPoint}", exception.GetBaseException().Message);
            return;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The client has gone, as probes of load balancers do, or it sends nothing.
            return;
        }

        var feature = new TlsFeature(stream);
        connection.Features.Set<ISecuredConnectionFeature>(feature);
        connection.Features.Set<ITlsConnectionFeature>(feature);
        connection.Features.Set<ITlsApplicationProtocolFeature>(feature);
        bool isHttp2 = stream.NegotiatedApplicationProtocol == SslApplicationProtocol.Http2;
        // Only now: a handshake computes for too long to run on a thread that reads sockets.
        (encrypted as PolledStream)?.ContinuesAtOnce = isHttp2;
        await (isHttp2
            ? protocols.Http2(connection, stream, default)
            : Http1Connection.RunAsync(connection, stream, default, protocols));
    }

    private static async Task AuthenticateAsync(
        SslStream stream, SslServerAuthenticationOptions options, TimeSpan timeLimit)
    {
        options.ApplicationProtocols ??= [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];
        using var timeout = new CancellationTokenSource(timeLimit);
        await Handshakes.RunAsync(() => stream.AuthenticateAsServerAsync(options, timeout.Token), timeout.Token);
    }
}
