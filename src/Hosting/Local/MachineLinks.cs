using System.Net;
using System.Net.Security;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Base.Net;
using Keelson.Client.Failover;
using Keelson.Objects;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Membership;

namespace Keelson.Hosting.Local;

/// <summary>
/// Asks other machines for a path (docs/formats/machine-requests.md), with the credentials in a data directory. Each
/// call returns null if the machine does not know the path.
/// </summary>
/// <param name="role">That of the directory's machine.</param>
internal sealed class MachineLinks(string directory, MachineRole role) : IDisposable
{
    private const int ResponseBytesMax = 8 << 20;
    private const int ReasonLengthMax = 200;

    private readonly Lock _lock = new();
    private HttpClient? _api;

    /// <summary>Asks a master or an arbiter at its member's peer URL.</summary>
    /// <exception cref="IOException">The machine does not respond, or refuses.</exception>
    public Task<byte[]?> AskMemberAsync(string url, string path, CancellationToken cancellation) =>
        new MachineRequests(ArbiterFiles.PeerSecurityOf(directory, role == MachineRole.Arbiter))
            .CallAsync(url, path, cancellation);

    /// <param name="server">The master's API server, as HOST:PORT.</param>
    /// <exception cref="HttpRequestException">The master does not respond, or refuses.</exception>
    public Task<byte[]?> AskMasterAsync(string server, string path, CancellationToken cancellation) =>
        ReadApiAsync(server, $"keelson/{path}", cancellation);

    /// <inheritdoc cref="AskMasterAsync"/>
    public Task<byte[]?> ReadApiAsync(string server, string path, CancellationToken cancellation) =>
        GetAsync(OpenApi(), new Uri($"https://{server}/{path}"), cancellation);

    /// <param name="server">The API server that passes the request on, as HOST:PORT.</param>
    /// <exception cref="HttpRequestException">The node does not respond, or refuses.</exception>
    public Task<byte[]?> AskNodeAsync(string server, string node, string path, CancellationToken cancellation) =>
        GetAsync(OpenApi(), new Uri($"https://{server}/api/v1/nodes/{node}/proxy/keelson/{path}"), cancellation);

    public void Dispose() => _api?.Dispose();

    /// <summary>Reaches the API servers of a directory's cluster.</summary>
    /// <param name="user">The role of the directory's machine, for its credentials; null to show none.</param>
    public static HttpMessageHandler CreateHandler(string directory, MachineRole? user)
    {
        (string certificate, string key) = user == MachineRole.Node
            ? (OwnFiles.NodeCertificate, OwnFiles.NodeCertificate)
            : ("pki/admin.crt", "pki/admin.key");
        string authority = Path.Combine(directory, ClusterInfo.ServingCAFile);
        SslClientAuthenticationOptions tls = user is null
            ? ClientTls.Read(authority, null, null)
            : ClientTls.Read(authority, Path.Combine(directory, certificate), Path.Combine(directory, key));
        return new ClusterNameHandler(
            new SocketsHttpHandler { SslOptions = tls, AllowAutoRedirect = false }.DialDirectlyFirst());
    }

    /// <exception cref="HttpRequestException">The server does not respond, or refuses.</exception>
    public static async Task<byte[]?> GetAsync(HttpClient client, Uri url, CancellationToken cancellation)
    {
        using HttpResponseMessage response = await client.GetAsync(url, cancellation);
        if (response.IsSuccessStatusCode)
        {
            return await response.Content.ReadAsByteArrayAsync(cancellation);
        }

        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }

        (string reason, bool hasTimedOut) = ReadError(await response.Content.ReadAsStringAsync(cancellation));
        string message = $"{reason[..Math.Min(reason.Length, ReasonLengthMax)]} ({(int)response.StatusCode})";
        throw new HttpRequestException(
            message, hasTimedOut ? new TimeoutException(message) : null, response.StatusCode);
    }

    /// <summary>An API server sends a Status, and a machine plain text.</summary>
    private static (string Reason, bool HasTimedOut) ReadError(string body)
    {
        try
        {
            return body.StartsWith('{') && JsonNode.Parse(body) is { } status
                ? ($"{status["message"]}", status["details"] is JsonObject details
                    && details["causes"] is JsonArray and [JsonObject cause]
                    && $"{cause["reason"]}" == WellKnown.BackendTimeoutCause)
                : (body.Trim(), false);
        }
        catch (JsonException)
        {
            return (body.Trim(), false);
        }
    }

    private HttpClient OpenApi()
    {
        lock (_lock)
        {
            return _api ??= Connect();
        }
    }

    private HttpClient Connect()
    {
        var client = new HttpClient(CreateHandler(directory, role)) { MaxResponseContentBufferSize = ResponseBytesMax };
        if (role == MachineRole.Node)
        {
            GenerationHeader.Demand(client.DefaultRequestHeaders, FollowedGeneration.Read(directory));
        }

        return client;
    }
}
