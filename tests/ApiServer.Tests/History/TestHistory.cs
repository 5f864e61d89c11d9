using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Etcd;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Writes ConfigMaps, and reads the history as a client does.</summary>
internal static class TestHistory
{
    public const string All = "/apis/history.keelson/v1/changes";

    public static string ChangesIn(string space) => $"/apis/history.keelson/v1/namespaces/{space}/changes";

    public static string MapsIn(string space) => $"/api/v1/namespaces/{space}/configmaps";

    public static string MapOf(string name, string value) =>
        $$"""{"metadata":{"name":"{{name}}"},"data":{"key":"{{value}}"} }""";

    public static string Now(TimeProvider? time = null) =>
        (time ?? TimeProvider.System).GetUtcNow().UtcDateTime.ToString("O", CultureInfo.InvariantCulture);

    /// <summary>All pages, newest change first.</summary>
    public static async Task<List<JsonNode>> ListChangesAsync(this TestApiServer server, string pathAndQuery)
    {
        List<JsonNode> changes = [];
        for (string? token = ""; token is not null;)
        {
            JsonNode page = await server.GetAsync($"{pathAndQuery}&continue={token}");
            changes.AddRange(page["items"]!.AsArray()!);
            token = (string?)page["continue"];
        }

        return changes;
    }

    /// <summary>Deletes an empty namespace. This server has no controller that would finish that.</summary>
    public static async Task FinishNamespaceAsync(this TestApiServer server, string path)
    {
        JsonNode ending = await server.ExpectAsync(200, HttpMethod.Delete, path);
        ending["spec"]!["finalizers"] = new JsonArray();
        await server.ExpectAsync(200, HttpMethod.Put, $"{path}/finalize", ending.ToJsonString());
        await server.ExpectAsync(404, HttpMethod.Get, path);
    }

    public static IEnumerable<string> Texts(this IEnumerable<JsonNode?> changes, params string[] fields) =>
        changes.Select(change => string.Join(' ', fields.Select(field => $"{change![field]}")));

    /// <summary>The added and removed lines, without their indentation.</summary>
    public static IEnumerable<string> ChangedLines(this JsonNode change) =>
        from line in change["diff"]!.AsArray().GetValues<string>()
        where line is ['+' or '-', ..]
        select line[0] + line[1..].TrimStart();

    /// <summary>The keys and values of the history, a character for each byte.</summary>
    public static async Task<string> ReadStoredAsync(IKeyValueStore store)
    {
        var all = new RangeCommand(KeyBounds.Prefix("/keelson/"u8.ToArray()));
        using RangeReply found = (await store.RangeAsync(all, CancellationToken.None)).Value!;
        return string.Concat(found.Values.Select(
            static stored => Encoding.Latin1.GetString([.. stored.Key.Span, .. stored.Value.Span])));
    }
}
