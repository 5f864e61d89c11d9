using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.Compatibility;

/// <summary>JSON calls whose responses can be compared between two clusters.</summary>
internal static class GatewayClient
{
    public static readonly HttpClient Http = new();

    /// <summary>Random, or about the process and its files.</summary>
    private static readonly string[] Individual =
        ["cluster_id", "member_id", "raft_term", "version", "dbSize", "dbSizeInUse", "dbSizeQuota",
            "raftIndex", "raftTerm", "raftAppliedIndex", "storageVersion", "downgradeInfo", "hash_revision", "peerURLs",
            "clientURLs"];

    /// <summary>Members have random ids of at least so many digits; those of leases are chosen here.</summary>
    private const int MemberIdLength = 10;

    /// <summary>The next line of a stream.</summary>
    public static async Task<string> ReadAsync(StreamReader reader) =>
        Comparable((await reader.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(20)))!);

    /// <summary>The next message of a WebSocket.</summary>
    public static async Task<string> ReadAsync(ClientWebSocket socket)
    {
        var buffer = new byte[64 << 10];
        WebSocketReceiveResult result = await socket.ReceiveAsync(buffer, CancellationToken.None)
            .WaitAsync(TimeSpan.FromSeconds(20));
        return Comparable(Encoding.UTF8.GetString(buffer, 0, result.Count));
    }

    /// <summary>Status, content type and content, as far as two servers must agree.</summary>
    public static async Task<string> PostAsync(string endpoint, string path, string body)
    {
        using HttpRequestMessage request = Request(endpoint, path, body);
        using HttpResponseMessage response = await Http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        IEnumerable<string> lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Comparable);
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType} {string.Join('\n', lines)}";
    }

    public static HttpRequestMessage Request(string endpoint, string path, string body) =>
        new(HttpMethod.Post, $"http://{endpoint}{path}") { Content = new StringContent(body, Encoding.UTF8) };

    /// <summary>
    /// Sorted by name, without what is individual. Of a request that cannot be read only the code counts.
    /// </summary>
    public static string Comparable(string json)
    {
        JsonNode node = JsonNode.Parse(json)!;
        return node["code"]?.GetValue<int>() == 3 && !json.Contains("etcdserver:", StringComparison.Ordinal)
            ? "invalid argument"
            : Sort(node)!.ToJsonString();
    }

    private static JsonNode? Sort(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields
            .Where(static field => !Individual.Contains(field.Key) && field.Key is not ("error" or "details"))
            // Of an election it is an object, of a cluster its number.
            .Where(static field => field.Key != "leader" || field.Value is JsonObject)
            .Where(static field => field.Key != "ID" || field.Value!.GetValue<string>().Length < MemberIdLength)
            .OrderBy(static field => field.Key, StringComparer.Ordinal)
            .Select(static field => KeyValuePair.Create(field.Key, Sort(field.Value)))),
        JsonArray values => new JsonArray([.. values.Select(Sort)]),
        _ => node?.DeepClone(),
    };
}
