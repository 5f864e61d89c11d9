using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.WebSockets;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// The events of a watch in a WebSocket, a message each: text for JSON, binary for protobuf (apiserver,
/// pkg/endpoints/handlers/watch.go).
/// </summary>
internal sealed class WebSocketEvents(WebSocket socket, bool isText)
{
    /// <summary>Returns when all is sent, or when the client has left. Its messages are ignored.</summary>
    public static async Task RunAsync(
        HttpContext http,
        Serializer serializer,
        Func<WebSocketEvents, CancellationToken, Task> send,
        CancellationToken cancellation)
    {
        // The protocol means nothing, but a browser that sends its token as one needs another to be confirmed.
        string? protocol = Array.Find(
            WebSocketHandshake.ProtocolsOf(http), static item => !item.AsSpan().ContainsAnyExceptInRange('!', '~'));
        using WebSocket socket = await WebSocketHandshake.AcceptAsync(http, protocol);
        var events = new WebSocketEvents(socket, serializer.ContentType == MediaRange.Json);
        await WebSocketSession.RunAsync(
            socket, token => send(events, token), static (_, _, _) => Task.CompletedTask, cancellation);
    }

    /// <param name="frames">Whole events, as in the body of a response: lines, or each after its length.</param>
    public async ValueTask<FlushResult> SendAsync(ReadOnlyMemory<byte> frames, CancellationToken cancellation)
    {
        while (!frames.IsEmpty)
        {
            (int start, int length) = isText
                ? (0, frames.Span.IndexOf((byte)'\n') + 1)
                : (sizeof(int), BinaryPrimitives.ReadInt32BigEndian(frames.Span));
            await socket.SendAsync(
                frames.Slice(start, length),
                isText ? WebSocketMessageType.Text : WebSocketMessageType.Binary,
                endOfMessage: true,
                cancellation);
            frames = frames[(start + length)..];
        }

        return default;
    }
}
