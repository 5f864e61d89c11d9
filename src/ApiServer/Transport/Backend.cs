using System.Net;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Client.Connections;
using Keelson.Rpc.Tunnels;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Transport;

/// <summary>Another server that answers a client's request.</summary>
/// <param name="Target">The request's URL there.</param>
/// <param name="Host">The backend's name, if the target has only its address.</param>
internal sealed record Backend(HttpMessageInvoker Client, Uri Target, string? Host)
{
    /// <summary>Names the protocols that are spoken within SPDY.</summary>
    public const string ProtocolHeader = "X-Stream-Protocol-Version";

    /// <summary>Refusals are short; the limit keeps a server from filling the memory with one.</summary>
    private const int RefusalCharactersMax = 50_000;

    /// <summary>The node on which the server runs, and what to ask its tunnel for; null if there is none.</summary>
    public TunnelTarget? Via { get; init; }

    /// <summary>Escapes the path of a request, which has been unescaped except for its slashes.</summary>
    public static string Escape(string path) => new PathString(
        path.Replace("%", "%25", StringComparison.Ordinal).Replace("%252F", "%2F", StringComparison.OrdinalIgnoreCase))
        .ToUriComponent();

    /// <summary>The body of the response to a GET.</summary>
    /// <param name="bytesMax">A longer response is a failure.</param>
    /// <param name="user">Who asks; null if the certificate says that.</param>
    /// <exception cref="HttpRequestException">The server cannot be reached, or has refused.</exception>
    public async Task<byte[]> ReadAsync(int bytesMax, UserInfo? user, CancellationToken cancellation)
    {
        using HttpRequestMessage request = CreateRequest(HttpMethod.Get);
        if (user is not null)
        {
            FrontProxy.SetUser(request, user);
        }

        using HttpResponseMessage response = await Client.SendAsync(request, cancellation);
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException($"bad status from {Target}: {(int)response.StatusCode}");
        }

        await response.Content.LoadIntoBufferAsync(bytesMax, cancellation);
        return await response.Content.ReadAsByteArrayAsync(cancellation);
    }

    /// <exception cref="HttpRequestException">No header can carry the host.</exception>
    public HttpRequestMessage CreateRequest(HttpMethod method)
    {
        var request = new HttpRequestMessage(method, Target);
        if (Host is { Length: > 0 })
        {
            HeaderValue.Set(request.Headers, "Host", HeaderValue.Of(Host));
        }

        if (Via is not null)
        {
            TunnelRouting.Set(request, Via);
        }

        return request;
    }

    /// <summary>If the server agrees, the content of the response is the connection.</summary>
    /// <exception cref="HttpRequestException">The server cannot be reached.</exception>
    public async Task<HttpResponseMessage> UpgradeToSpdyAsync(
        IEnumerable<string> protocols, CancellationToken cancellation)
    {
        using HttpRequestMessage request = CreateRequest(HttpMethod.Post);
        request.Headers.TryAddWithoutValidation("Connection", "Upgrade");
        request.Headers.TryAddWithoutValidation("Upgrade", "SPDY/3.1");
        request.Headers.TryAddWithoutValidation(ProtocolHeader, protocols);
        return await Client.SendAsync(request, cancellation);
    }

    public static bool IsUpgraded(HttpResponseMessage response) =>
        response.StatusCode == HttpStatusCode.SwitchingProtocols;

    public static async Task<string> ReadRefusalAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(cancellation));
        char[] text = new char[RefusalCharactersMax];
        return new string(text, 0, await reader.ReadBlockAsync(text, cancellation));
    }
}
