using System.Net.WebSockets;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Gateway;

/// <summary>
/// Streams over a WebSocket, for programs without gRPC that send further messages after the first, such as more watches
/// (etcd 3.5, embed/serve.go, with github.com/tmc/grpc-websocket-proxy).
/// </summary>
internal static class WebSocketUpgrade
{
    /// <summary>Browsers cannot set headers: the token is in the list of protocols, after this one.</summary>
    private const string TokenProtocol = "Bearer";

    public static bool IsRequested(HttpContext context) => WebSocketHandshake.IsRequested(context);

    /// <summary>Runs a call whose requests and responses are those of the WebSocket, and closes it.</summary>
    public static async Task RunAsync(HttpContext context, Func<Task> call)
    {
        string? protocol = null;
        if (context.Request.Headers.SecWebSocketProtocol.ToString().Split(',', 2) is [TokenProtocol, var token])
        {
            protocol = TokenProtocol;
            context.Request.Headers.Authorization = token.Trim();
        }

        using WebSocket socket = await WebSocketHandshake.AcceptAsync(context, protocol);
        // An HTTP client that has sent everything still wants the responses. One that closes a WebSocket does not.
        using var closed = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        context.RequestAborted = closed.Token;
        await using var body = new WebSocketBody(socket, closed.Cancel);
        context.Request.Body = body;
        context.Response.Body = body;
        await call();
        await WebSocketHandshake.CloseAsync(socket);
    }
}
