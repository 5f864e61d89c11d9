using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Peers;

/// <summary>Sends single requests to other members, each over its own connection, since they are rare.</summary>
/// <param name="options">The sender's identity; cluster and member are 0 while they are unknown.</param>
internal sealed class PeerCaller(PeerOptions options)
{
    private const int ResponseBytesMax = 16 << 20;

    /// <param name="to">The receiver; 0 for any member that listens there.</param>
    /// <param name="request">The request to send.</param>
    /// <param name="cancellationToken">Ends the wait, but does not cancel the request on the other member.</param>
    /// <exception cref="PeerUnreachableException">The request was not sent.</exception>
    /// <exception cref="IOException">No response came; the request may have taken effect.</exception>
    public async Task<PeerResponse> CallAsync(
        MemberId to, EndpointUrl url, PeerRequest request, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(options.ConnectTimeout, options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await using Stream plain = await PeerSocket.ConnectAsync(url, options, linked.Token);
            await using Stream stream = await options.SecureOutgoing(plain, url, linked.Token);
            var reader = new PeerFrameReader(stream) { PayloadBytesMax = ResponseBytesMax };
            await HandshakeAsync(to, stream, reader, linked.Token);
            return await CallAsync(stream, reader, request, cancellationToken);
        }
        catch (Exception exception) when (exception is SocketException or PeerProtocolException or PeerRefusedException)
        {
            throw new PeerUnreachableException($"{url}: {exception.Message}", exception);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new PeerUnreachableException($"{url}: no connection in {options.ConnectTimeout.TotalSeconds} s");
        }
    }

    private async Task HandshakeAsync(
        MemberId to, Stream stream, PeerFrameReader reader, CancellationToken cancellationToken)
    {
        PeerHello hello = PeerHandshake.Greet(options, PeerLane.Request, to);
        try
        {
            await stream.WriteAsync(PeerFrame.Encode(PeerFrameKind.Hello, hello.Encode()), cancellationToken);
            PeerFrame? frame = await reader.ReadAsync(cancellationToken);
            if (frame is null || !HelloResponse.TryRead(frame.Value, out HelloResponse response))
            {
                throw new PeerProtocolException("no response to a hello");
            }

            PeerHandshake.RequireWelcome(hello, response);
        }
        catch (IOException exception)
        {
            throw new PeerProtocolException(exception.Message);
        }
    }

    private static async Task<PeerResponse> CallAsync(
        Stream stream, PeerFrameReader reader, PeerRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await stream.WriteAsync(request.Encode(), cancellationToken);
            PeerFrame? frame = await reader.ReadAsync(cancellationToken);
            return frame is { } reply && PeerResponse.TryRead(reply, out PeerResponse response)
                ? response
                : throw new EndOfStreamException("the member closed the connection without a response");
        }
        catch (PeerProtocolException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
