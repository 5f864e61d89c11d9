using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace Keelson.Package.Tests.Releases;

/// <summary>
/// The store has no list of its routes, so each that it may have is asked for. Calls get a broken message: they answer
/// that they are there, and do nothing.
/// </summary>
internal static partial class StoreRoutes
{
    private const string Unimplemented = "12";

    private static readonly string[] Pages =
    [
        "/health", "/livez", "/readyz", "/metrics", "/version", "/debug/vars", "/debug/pprof/",
        "/config/local/log", "/config/local/quota", "/debug/pprof/profile?seconds=1",
        "/v2/keys", "/v2/members", "/v2/machines", "/v2/stats/self", "/v2/stats/store", "/v2/stats/leader",
        "/v2/auth/enable", "/v2/auth/users", "/v2/auth/roles",
    ];

    public static async Task<List<string>> ReadAsync(HttpClient client, IEnumerable<string> known)
    {
        List<string> served = [];
        foreach (string line in FindCandidates().Union(known))
        {
            bool isServed = line.Split(' ') switch
            {
                ["store", "gRPC", var path] => await IsCallAsync(client, path),
                ["store", var method, var path] => await IsPageAsync(client, new HttpMethod(method), path),
                _ => false,
            };
            if (isServed)
            {
                served.Add(line);
            }
        }

        return served;
    }

    private static IEnumerable<string> FindCandidates()
    {
        string table = File.ReadAllText(
            Directory.GetFiles($"{Shell.Repository}/src", "GatewayRoutes.cs", SearchOption.AllDirectories).Single());
        return Pages.Select(static page => $"store GET {page}")
            .Append("store gRPC /grpc.health.v1.Health/Check")
            .Concat(GatewayRoute().Matches(table).SelectMany(static route => new[]
            {
                $"store gRPC {route.Groups["call"].Value}",
                $"store POST /v3/{route.Groups["path"].Value}",
                $"store POST /v3beta/{route.Groups["path"].Value}",
            }));
    }

    private static async Task<bool> IsCallAsync(HttpClient client, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent([0, 0, 0, 0, 1, 0xff]),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        using HttpResponseMessage response = await client.SendAsync(request);
        return response.Headers.Concat(response.TrailingHeaders)
            .Any(static header => header.Key == "grpc-status" && header.Value.Single() != Unimplemented);
    }

    private static async Task<bool> IsPageAsync(HttpClient client, HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, path);
        // A watch is silent until it has something to follow.
        string body = path.EndsWith("/watch", StringComparison.Ordinal) ? """{"create_request":{"key":"YQ=="}}""" : "?";
        request.Content = method == HttpMethod.Post ? new StringContent(body) : null;
        using HttpResponseMessage response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return response.StatusCode is not (HttpStatusCode.NotFound or HttpStatusCode.NotImplemented);
    }

    [GeneratedRegex("""\["(?<path>[^"]+)"\] = "(?<call>/[^"]+)",""")]
    private static partial Regex GatewayRoute();
}
