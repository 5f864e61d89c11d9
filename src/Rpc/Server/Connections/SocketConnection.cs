using System.IO.Pipelines;
using System.Net.Sockets;
using Keelson.Base.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// A connection whose stream, encrypted or not, uses the socket directly. Kestrel's own transport has a pipe and a
/// change of threads between the two, in each direction. That was a third of the cost of an event for a thousand
/// clients.
/// </summary>
/// <remarks>
/// <see cref="Http1Connection"/> sets its transport, which only Kestrel needs.
/// </remarks>
internal sealed class SocketConnection : ConnectionContext, IConnectionSocketFeature
{
    private PolledStream? _stream;

    public SocketConnection(Socket socket, IMemoryPoolFeature blocks)
    {
        Socket = socket;
        LocalEndPoint = socket.LocalEndPoint.Unmapped();
        RemoteEndPoint = socket.RemoteEndPoint.Unmapped();
        Features.Set<IConnectionSocketFeature>(this);
        Features.Set(blocks);
    }

    public Socket Socket { get; }

    public override string ConnectionId { get; set; } = Guid.NewGuid().ToString();

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    public override IDuplexPipe Transport { get; set; } = null!;

    /// <summary>The socket as a stream. Called once.</summary>
    public PolledStream OpenStream() => _stream = new PolledStream(Socket);

    /// <summary>
    /// Closes the socket at once with a reset, which tells the client that this is not the usual end.
    /// </summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        Socket.Close(timeout: 0);
        _stream?.Abort();
    }

    public override async ValueTask DisposeAsync()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The client has closed the connection first, or it was aborted.
        }

        Socket.Dispose();
        await base.DisposeAsync();
    }
}
