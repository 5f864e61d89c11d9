using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>
/// Passes a request for another protocol (WebSocket, SPDY) on to another server, and then bytes in both directions.
/// </summary>
public static class UpgradeRelay
{
    private const int BlockBytes = 64 * 1024;

    /// <summary>The end-to-end headers of these protocols; all others concern one connection only.</summary>
    private static readonly string[] Headers =
    [
        "Upgrade", "Sec-WebSocket-Key", "Sec-WebSocket-Version", "Sec-WebSocket-Protocol", "Sec-WebSocket-Accept",
        "X-Stream-Protocol-Version",
    ];

    /// <summary>Returns when one side has closed. A refusal is passed on as it is.</summary>
    /// <param name="client">Connects to the other server.</param>
    /// <param name="target">The URL on the other server.</param>
    /// <param name="host">The other server's name, if the target has only its address.</param>
    /// <exception cref="HttpRequestException">The other server cannot be reached.</exception>
    public static async Task RunAsync(
        HttpContext http, HttpMessageInvoker client, Uri target, string? host, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), target);
        request.Headers.Host = host;
        await RunAsync(http, client, request, cancellation);
    }

    /// <summary>The same for a request that the caller has addressed.</summary>
    internal static async Task RunAsync(
        HttpContext http, HttpMessageInvoker client, HttpRequestMessage request, CancellationToken cancellation)
    {
        (request.Version, request.VersionPolicy) = (HttpVersion.Version11, HttpVersionPolicy.RequestVersionExact);
        request.Headers.TryAddWithoutValidation("Connection", "Upgrade");
        foreach (string name in Headers.Where(http.Request.Headers.ContainsKey))
        {
            request.Headers.TryAddWithoutValidation(name, http.Request.Headers[name].AsEnumerable());
        }

        using HttpResponseMessage response = await client.SendAsync(request, cancellation);
        await using Stream server = await response.Content.ReadAsStreamAsync(cancellation);
        if (response.StatusCode != HttpStatusCode.SwitchingProtocols
            || http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            http.Response.StatusCode = response.StatusCode == HttpStatusCode.SwitchingProtocols
                ? StatusCodes.Status400BadRequest : (int)response.StatusCode;
            await server.CopyToAsync(http.Response.Body, cancellation);
            return;
        }

        foreach (string name in Headers.Where(name => response.Headers.Contains(name)))
        {
            http.Response.Headers[name] = response.Headers.GetValues(name).ToArray();
        }

        await using Stream user = await upgrade.UpgradeAsync();
        await PassAsync(user, server, cancellation);
    }

    /// <summary>Passes bytes in both directions, and returns when one side has closed.</summary>
    public static async Task PassAsync(Stream user, Stream server, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task[] directions = [SendAsync(user, server, ending.Token), server.CopyToAsync(user, ending.Token)];
        await Task.WhenAny(directions);
        await ending.CancelAsync();
        try
        {
            await Task.WhenAll(directions);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            // The side that closes first may leave the other one in the middle of a read.
        }
    }

    /// <summary>A server may close without reading all. What it wrote before still has to reach the user.</summary>
    private static async Task SendAsync(Stream user, Stream server, CancellationToken cancellation)
    {
        byte[] block = new byte[BlockBytes];
        int count;
        while ((count = await user.ReadAsync(block, cancellation)) > 0)
        {
            try
            {
                await server.WriteAsync(block.AsMemory(0, count), cancellation);
            }
            catch (Exception exception) when (exception is IOException or ObjectDisposedException)
            {
                // The runtime disposes of an upgraded connection when a read finds its end.
                server = Stream.Null;
            }
        }
    }
}
