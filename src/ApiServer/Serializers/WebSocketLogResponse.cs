using System.Net.WebSockets;
using System.Text;
using Keelson.ApiServer.Transport;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// A container's log in the messages of a WebSocket (apimachinery, pkg/util/httpstream/wsstream/stream.go).
/// </summary>
internal sealed class WebSocketLogResponse(HttpResponseMessage log) : Response
{
    private const string Binary = "binary.k8s.io";
    private const string Base64 = "base64.binary.k8s.io";

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        using (log)
        {
            string[] offered = WebSocketHandshake.ProtocolsOf(http);
            string? protocol = Array.Find(offered, static item => item is Binary or Base64);
            if (protocol is null && offered.Length > 0)
            {
                await DocumentResponse.OfText($"logs are sent as {Binary} or {Base64}", StatusCodes.Status403Forbidden)
                    .SendAsync(http, cancellation);
                return;
            }

            using WebSocket socket = await WebSocketHandshake.AcceptAsync(http, protocol);
            await WebSocketSession.RunAsync(
                socket,
                token => CopyAsync(socket, protocol == Base64, token),
                static (_, _, _) => Task.CompletedTask,
                cancellation);
        }
    }

    private async Task CopyAsync(WebSocket socket, bool isText, CancellationToken cancellation)
    {
        await using Stream source = await log.Content.ReadAsStreamAsync(cancellation);
        byte[] block = new byte[WebSocketSession.BlockBytes];
        // The first message is empty, and tells the client that the connection is established.
        int count = 0;
        do
        {
            await socket.SendAsync(
                isText ? Encoding.ASCII.GetBytes(Convert.ToBase64String(block, 0, count)) : block.AsMemory(0, count),
                isText ? WebSocketMessageType.Text : WebSocketMessageType.Binary,
                endOfMessage: true,
                cancellation);
        }
        while ((count = await source.ReadAsync(block, cancellation)) > 0);
    }
}
