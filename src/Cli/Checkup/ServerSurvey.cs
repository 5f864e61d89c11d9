using System.Net.Security;
using System.Text.Json;
using Keelson.Cli.Machines;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Rpc.Certificates;

namespace Keelson.Cli.Checkup;

/// <summary>Asks an API server how it is. That needs no credentials, which may be what is broken.</summary>
/// <param name="directory">Has the authority by which servers are recognised.</param>
/// <param name="patience">For each server.</param>
internal sealed class ServerSurvey(string directory, TimeSpan patience)
{
    public async Task<ServerFacts> AskAsync(string address)
    {
        var server = new ServerFacts(address);
        // Without a majority /readyz may wait for longer than this does: the version shows that the server is there.
        (_, string? silence) = await Question.AskAsync(patience, async late =>
        {
            using var http = new HttpClient(Connect(certificate: null, key: null));
            using var version = JsonDocument.Parse(await http.GetStringAsync(UrlOf(address, "version"), late));
            server = server with
            {
                Version =
                    version.RootElement.TryGetProperty("gitVersion", out JsonElement text) ? $"{text}" : "unknown",
            };
            using HttpResponseMessage ready = await http.GetAsync(UrlOf(address, "readyz"), late);
            return server = server with { IsReady = ready.IsSuccessStatusCode };
        });
        return server with { Silence = server.Version.Length > 0 ? null : silence };
    }

    /// <summary>Reads objects as the holder of a certificate.</summary>
    /// <param name="address">Of a server that is ready.</param>
    /// <param name="user">The files in the directory with the certificate and its key.</param>
    /// <param name="read">Asks.</param>
    public Task<(T? Answer, string? Silence)> ReadAsync<T>(
        string address, (string Certificate, string Key) user, Func<ApiClient, CancellationToken, Task<T>> read) =>
        Question.AskAsync(patience, async late =>
        {
            using var http = new HttpMessageInvoker(
                Connect(Path.Combine(directory, user.Certificate), Path.Combine(directory, user.Key)));
            return await read(new ApiClient(new HttpConnection(http, UrlOf(address, ""), "keelson/status")), late);
        });

    private static Uri UrlOf(string address, string path) => new($"https://{address}/{path}");

    private SocketsHttpHandler Connect(string? certificate, string? key)
    {
        SslClientAuthenticationOptions tls =
            ClientTls.Read(Path.Combine(directory, ClusterInfo.AuthorityFile), certificate, key);
        tls.TargetHost = JoinConnection.ServerName;
        return new SocketsHttpHandler { SslOptions = tls, UseProxy = false, AllowAutoRedirect = false };
    }
}
