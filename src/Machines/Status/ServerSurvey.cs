using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Client.Failover;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Status;

/// <summary>Checks an API server's health. It tries without credentials, which may be what is broken.</summary>
/// <param name="directory">Has the CA that verifies servers.</param>
/// <param name="timeout">The time limit for each server.</param>
internal sealed class ServerSurvey(string directory, TimeSpan timeout, TimeProvider time)
{
    public static ApiClient CreateClient(HttpMessageInvoker http, string address) =>
        new(new HttpConnection(http, UrlOf(address, ""), "keelson/status"));

    /// <param name="user">The machine's role, for a server that refuses clients without credentials.</param>
    public async Task<ServerFacts> QueryAsync(string address, MachineRole user)
    {
        var server = new ServerFacts(address);
        async Task<HttpResponseMessage> GetAsync(HttpClient anonymous, string path, CancellationToken deadline)
        {
            HttpResponseMessage response = await anonymous.GetAsync(UrlOf(address, path), deadline);
            if (response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
            {
                return response;
            }

            response.Dispose();
            using var known = new HttpClient(MachineLinks.CreateHandler(directory, user));
            return await known.GetAsync(UrlOf(address, path), deadline);
        }

        // Without a majority /readyz may wait for longer than this does: the version shows that the server is there.
        (_, QueryFailure? error) = await TimedQuery.RunAsync(timeout, time, async deadline =>
        {
            using var http = new HttpClient(MachineLinks.CreateHandler(directory, user: null));
            using HttpResponseMessage named = (await GetAsync(http, "version", deadline)).EnsureSuccessStatusCode();
            using var version = JsonDocument.Parse(await named.Content.ReadAsStringAsync(deadline));
            server = server with
            {
                Version =
                    version.RootElement.TryGetProperty("gitVersion", out JsonElement text) ? $"{text}" : "unknown",
            };
            using HttpResponseMessage ready = await GetAsync(http, "readyz", deadline);
            return server = server with
            {
                IsReady = ready.IsSuccessStatusCode,
                GenerationBegan = GenerationHeader.Read(ready),
                Reason = ReasonIn(await ready.Content.ReadAsStringAsync(deadline)),
            };
        });
        return server with { Error = server.Version.Length > 0 ? null : error };
    }

    /// <summary>Reads objects as the holder of a certificate.</summary>
    /// <param name="address">The address of a server that is ready.</param>
    /// <param name="user">The role of the directory's machine, whose certificate it is.</param>
    /// <param name="read">Makes the requests.</param>
    public Task<(T? Response, QueryFailure? Error)> ReadAsync<T>(
        string address, MachineRole user, Func<ApiClient, CancellationToken, Task<T>> read) =>
        TimedQuery.RunAsync(timeout, time, async deadline =>
        {
            using var http = new HttpMessageInvoker(MachineLinks.CreateHandler(directory, user));
            return await read(CreateClient(http, address), deadline);
        });

    /// <param name="body">
    /// The response to /readyz: the failed checks, or the Status of a server that refuses all requests.
    /// </param>
    private static string? ReasonIn(string body) =>
        body.StartsWith('{') ? $"{JsonNode.Parse(body)?["message"]}"
        : body.Contains("[-]kms", StringComparison.Ordinal) ? "its KMS plugin is down"
        : null;

    private static Uri UrlOf(string address, string path) => new($"https://{address}/{path}");
}
