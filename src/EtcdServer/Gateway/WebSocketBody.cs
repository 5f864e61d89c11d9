using System.Net.WebSockets;
using Keelson.Base.Codec;

namespace Keelson.EtcdServer.Gateway;

/// <summary>
/// Presents a WebSocket as a request body and a response body: each incoming message is a part of the request, and what
/// is written to the response between two flushes is sent as one message.
/// </summary>
/// <param name="closed">Called when the client has closed it.</param>
/// <param name="aborted">
/// Cancels a send in progress, which resets the connection (.NET, ManagedWebSocket). The call's cancellation only
/// prevents the next send.
/// </param>
internal sealed class WebSocketBody(WebSocket socket, Action closed, CancellationToken aborted) : Stream
{
    private readonly ProtoBuffer _message = new();

    /// <summary>While this is set, a flush sends a part of the message.</summary>
    public bool IsWithinMessage { get; set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty)
        {
            return 0;
        }

        try
        {
            ValueWebSocketReceiveResult result;
            do
            {
                result = await socket.ReceiveAsync(buffer, cancellationToken);
            }
            while (result is { Count: 0, MessageType: not WebSocketMessageType.Close });
            if (result.MessageType != WebSocketMessageType.Close)
            {
                return result.Count;
            }
        }
        catch (WebSocketException)
        {
            // A lost connection ends the body, as a close message does.
        }

        closed();
        return 0;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _message.Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override async Task FlushAsync(CancellationToken cancellationToken)
    {
        if (_message.Length == 0)
        {
            return;
        }

        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            await socket.SendAsync(_message.WrittenMemory, WebSocketMessageType.Text, !IsWithinMessage, aborted);
            _message.Clear();
        }
        catch (WebSocketException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => _message.Write(buffer.AsSpan(offset, count));

    public override void Flush() => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
