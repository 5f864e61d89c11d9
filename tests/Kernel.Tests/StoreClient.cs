using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.Kernel.Tests;

/// <summary>Calls the JSON gateway of a store in a network namespace.</summary>
internal sealed class StoreClient(NetworkNamespace network, string address) : IDisposable
{
    public const string ReadyLine = "ready to serve client requests";

    /// <summary>
    /// A member must keep its addresses, wherever its disk is started. The deadline of a write grows with the election
    /// timeout, and the default is too short for a guest on a busy host.
    /// </summary>
    public const string Flags = "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://10.0.0.1:2379 "
        + "--election-timeout 50000";

    private const int Port = 2379;

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = async (_, cancellation) =>
        {
            Socket socket = network.Run(static () => new Socket(SocketType.Stream, ProtocolType.Tcp));
            socket.NoDelay = true;
            await socket.ConnectAsync(IPAddress.Parse(address), Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    {
        BaseAddress = new Uri($"http://{address}:{Port}"),
        Timeout = VirtualMachine.Patience,
    };

    public async Task<Change> PutAsync(string key, byte[] value)
    {
        string encoded = Convert.ToBase64String(value);
        JsonNode response = await CallAsync("put", new JsonObject { ["key"] = Encode(key), ["value"] = encoded });
        return new Change(RevisionOf(response), key, encoded);
    }

    /// <summary>The key must exist, so that its deletion gets a revision.</summary>
    public async Task<Change> DeleteAsync(string key) =>
        new(RevisionOf(await CallAsync("deleterange", new JsonObject { ["key"] = Encode(key) })), key, null);

    public Task CompactAsync(long revision) => CallAsync("compaction", new JsonObject { ["revision"] = revision });

    /// <summary>The store's revision, and the last change of each key that exists.</summary>
    public async Task<(long Revision, Change[] Keys)> ReadAllAsync()
    {
        JsonNode response =
            await CallAsync("range", new JsonObject { ["key"] = Encode("\0"), ["range_end"] = Encode("\0") });
        IEnumerable<Change> keys = (response["kvs"]?.AsArray() ?? []).Select(static pair => new Change(
            NumberOf(pair!["mod_revision"]),
            Encoding.UTF8.GetString(Convert.FromBase64String((string)pair["key"]!)),
            (string?)pair["value"]));
        return (RevisionOf(response), [.. keys]);
    }

    public async Task<long> ReadMetricAsync(string name)
    {
        string metrics = await _http.GetStringAsync(new Uri("/metrics", UriKind.Relative));
        string line = metrics.Split('\n').Single(line => line.StartsWith($"{name} ", StringComparison.Ordinal));
        return long.Parse(line.AsSpan(name.Length + 1), CultureInfo.InvariantCulture);
    }

    public void Dispose() => _http.Dispose();

    private static string Encode(string key) => Convert.ToBase64String(Encoding.UTF8.GetBytes(key));

    private static long NumberOf(JsonNode? text) => long.Parse((string)text!, CultureInfo.InvariantCulture);

    private static long RevisionOf(JsonNode response) => NumberOf(response["header"]!["revision"]);

    private async Task<JsonNode> CallAsync(string method, JsonObject request)
    {
        using var content = new StringContent(request.ToJsonString());
        using HttpResponseMessage response =
            await _http.PostAsync(new Uri($"/v3/kv/{method}", UriKind.Relative), content);
        string body = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode)
        {
            throw new IOException($"the store refused a {method}: {body}");
        }

        return JsonNode.Parse(body)!;
    }
}
