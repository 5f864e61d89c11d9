using System.Net.WebSockets;
using Keelson.ApiServer.Transport;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>Connects the client with another server, in the protocol that both choose.</summary>
internal sealed class UpgradedResponse(Backend backend) : Response
{
    /// <summary>Marks a protocol of SPDY whose bytes travel in the messages of a WebSocket.</summary>
    private const string TunnelPrefix = "SPDY/3.1+";

    /// <summary>Set for exec and attach.</summary>
    public ExecStreams? Exec { get; init; }

    public static bool IsRequested(HttpContext http) =>
        http.Request.Headers.Connection.ToString().Contains("upgrade", StringComparison.OrdinalIgnoreCase);

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        string[] offered = WebSocketHandshake.IsRequested(http) ? WebSocketHandshake.ProtocolsOf(http) : [];
        string[] tunnelled =
        [
            .. offered.Where(static item => item.StartsWith(TunnelPrefix, StringComparison.Ordinal))
                .Select(static item => item[TunnelPrefix.Length..]),
        ];
        try
        {
            if (Exec is { } exec && offered.Contains(ChannelTranslator.Protocol))
            {
                await TranslateAsync(http, exec, cancellation);
            }
            else if (tunnelled.Length > 0)
            {
                await TunnelAsync(http, tunnelled, cancellation);
            }
            else
            {
                using HttpRequestMessage request = backend.CreateRequest(new HttpMethod(http.Request.Method));
                await UpgradeRelay.RunAsync(http, backend.Client, request, cancellation);
            }
        }
        catch (HttpRequestException exception) when (!http.Response.HasStarted)
        {
            await DocumentResponse.OfText(
                $"error dialing backend: {exception.Message}", StatusCodes.Status500InternalServerError)
                .SendAsync(http, cancellation);
        }
    }

    private static async Task CopyAsync(Stream node, WebSocket socket, CancellationToken cancellation)
    {
        byte[] block = new byte[WebSocketSession.BlockBytes];
        int count;
        while ((count = await node.ReadAsync(block, cancellation)) > 0)
        {
            await WebSocketSession.SendAsync(socket, block.AsMemory(0, count), cancellation);
        }
    }

    private async Task TranslateAsync(HttpContext http, ExecStreams exec, CancellationToken cancellation)
    {
        using WebSocket socket = await WebSocketHandshake.AcceptAsync(http, ChannelTranslator.Protocol);
        await new ChannelTranslator(socket, exec).RunAsync(backend, cancellation);
    }

    /// <summary>apiserver, pkg/util/proxy/streamtunnel.go.</summary>
    private async Task TunnelAsync(HttpContext http, string[] protocols, CancellationToken cancellation)
    {
        using HttpResponseMessage response = await backend.UpgradeToSpdyAsync(protocols, cancellation);
        if (!Backend.IsUpgraded(response))
        {
            string refusal = await Backend.ReadRefusalAsync(response, cancellation);
            await DocumentResponse.OfText(refusal, (int)response.StatusCode).SendAsync(http, cancellation);
            return;
        }

        string? chosen = response.Headers.TryGetValues(Backend.ProtocolHeader, out IEnumerable<string>? values)
            ? TunnelPrefix + values.First()
            : null;
        await using Stream node = await response.Content.ReadAsStreamAsync(cancellation);
        using WebSocket socket = await WebSocketHandshake.AcceptAsync(http, chosen);
        await WebSocketSession.RunAsync(
            socket,
            token => CopyAsync(node, socket, token),
            (piece, _, token) => node.WriteAsync(piece, token).AsTask(),
            cancellation);
    }
}
