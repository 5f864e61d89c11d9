using System.Net.WebSockets;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.Gateway;

/// <summary>
/// Streams over a WebSocket, for programs without gRPC that send further messages after the first, such as more watches
/// (etcd 3.5, embed/serve.go, with github.com/tmc/grpc-websocket-proxy).
/// </summary>
internal static class WebSocketUpgrade
{
    /// <summary>Browsers cannot set headers: the token is in the list of protocols, after this one.</summary>
    private const string TokenProtocol = "Bearer";

    /// <summary>How long a client that has closed its side has to read the message in progress.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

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
        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        // An HTTP client that has sent everything still wants the responses. One that closes a WebSocket does not.
        using var closed = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        await using var grace = closed.Token.Register(() => aborted.CancelAfter(CloseTimeout));
        context.RequestAborted = closed.Token;
        await using var body = new WebSocketBody(socket, closed.Cancel, aborted.Token);
        context.Request.Body = body;
        context.Response.Body = body;
        await call();
        await WebSocketHandshake.CloseAsync(socket);
    }
}
