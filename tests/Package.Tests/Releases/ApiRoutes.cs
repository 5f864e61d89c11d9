using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.Package.Tests.Releases;

/// <summary>The pages of the API server, and the verbs and short names of each resource in its discovery.</summary>
internal static class ApiRoutes
{
    private static readonly string[] Pages =
    [
        "/", "/api", "/apis", "/healthz", "/livez", "/readyz", "/metrics", "/metrics/slis", "/openapi/v2",
        "/openapi/v3", "/version", "/flagz", "/statusz", "/keelson/status", "/api/v1/watch/namespaces",
        "/apis/history.keelson/v1/changes", "/apis/history.keelson/v1/namespaces/default/changes",
        "/debug/api_priority_and_fairness/dump_priority_levels", "/debug/api_priority_and_fairness/dump_queues",
        "/debug/api_priority_and_fairness/dump_requests",
    ];

    public static HttpClient Connect(string kubeconfig)
    {
        var handler = new SocketsHttpHandler();
        handler.SslOptions.ClientCertificates =
            [X509Certificate2.CreateFromPem(Decode("client-certificate-data"), Decode("client-key-data"))];
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509Certificate2.CreateFromPem(Decode("certificate-authority-data")) },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        return new HttpClient(handler) { BaseAddress = new Uri(Find("server")) };

        string Find(string key) => File.ReadLines(kubeconfig)
            .Select(static line => line.Trim().Split(": ")).First(pair => pair[0] == key)[1];

        string Decode(string key) => Encoding.UTF8.GetString(Convert.FromBase64String(Find(key)));
    }

    public static async Task<List<string>> ReadAsync(HttpClient client)
    {
        List<string> lines = [];
        foreach (string page in Pages)
        {
            using HttpResponseMessage response =
                await client.GetAsync(new Uri(page, UriKind.Relative), HttpCompletionOption.ResponseHeadersRead);
            if (response.StatusCode != HttpStatusCode.NotFound)
            {
                lines.Add($"apiserver GET {page}");
            }
        }

        IEnumerable<string> versions = ItemsOf(await GetAsync(client, "/apis"), "groups")
            .SelectMany(static group => ItemsOf(group, "versions"))
            .Select(static version => $"/apis/{version["groupVersion"]}");
        foreach (string version in versions.Prepend("/api/v1"))
        {
            lines.AddRange(
                from resource in ItemsOf(await GetAsync(client, version), "resources")
                from fact in ItemsOf(resource, "verbs").Select(static verb => $"{verb}")
                    .Concat(ItemsOf(resource, "shortNames").Select(static name => $"as {name}"))
                select $"apiserver {version}/{resource["name"]} {fact}");
        }

        return lines;
    }

    private static async Task<JsonNode> GetAsync(HttpClient client, string path) =>
        JsonNode.Parse(await client.GetStringAsync(new Uri(path, UriKind.Relative)))!;

    private static IEnumerable<JsonNode> ItemsOf(JsonNode node, string name) =>
        node[name]?.AsArray().OfType<JsonNode>() ?? [];
}
