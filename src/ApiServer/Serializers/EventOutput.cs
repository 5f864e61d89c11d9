using System.IO.Pipelines;

namespace Keelson.ApiServer.Serializers;

/// <summary>Where the events of a watch go: the body of its response, or a WebSocket.</summary>
internal readonly struct EventOutput
{
    private readonly PipeWriter? _body;
    private readonly WebSocketEvents? _socket;

    public EventOutput(PipeWriter body) => _body = body;

    public EventOutput(WebSocketEvents socket) => _socket = socket;

    /// <summary>Sends whole events. The result is completed if the client has disconnected.</summary>
    public ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> frames, CancellationToken cancellation) =>
        _body?.WriteAsync(frames, cancellation) ?? _socket!.SendAsync(frames, cancellation);
}
