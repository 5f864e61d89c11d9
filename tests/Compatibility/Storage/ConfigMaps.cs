using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests;

namespace Keelson.Compatibility.Storage;

/// <summary>Operations on the config maps of a namespace.</summary>
internal sealed class ConfigMaps
{
    private readonly TestApiServer _server;
    private readonly string _path;

    private ConfigMaps(TestApiServer server, string space)
    {
        _server = server;
        Namespace = space;
        _path = $"/api/v1/namespaces/{space}/configmaps";
    }

    public string Namespace { get; }

    public static async Task<ConfigMaps> CreateAsync(TestApiServer server, string space)
    {
        (int code, JsonNode body) = await server.SendAsync(
            HttpMethod.Post, "/api/v1/namespaces", $$"""{"metadata":{"name":"{{space}}"} }""");
        Assert.That(code, Is.EqualTo(201), body.ToJsonString());
        return new ConfigMaps(server, space);
    }

    public static string NameOf(JsonNode map) => (string)map["metadata"]!["name"]!;

    public static long VersionOf(JsonNode map) =>
        long.Parse((string)map["metadata"]!["resourceVersion"]!, CultureInfo.InvariantCulture);

    /// <summary>Names, in the list's order.</summary>
    public static string NamesOf(JsonNode list) => string.Join(' ', list["items"]!.AsArray().Select(NameOf!));

    /// <param name="name">Must not exist yet.</param>
    public Task<JsonNode> AddAsync(string name, string color = "red") =>
        SucceedAsync(HttpMethod.Post, "", Describe(name, color));

    /// <summary>Changes the label of a config map, whatever its version is.</summary>
    public Task<JsonNode> SetColorAsync(string name, string color) =>
        SucceedAsync(HttpMethod.Put, $"/{name}", Describe(name, color));

    public Task<JsonNode> DeleteAsync(string name) => SucceedAsync(HttpMethod.Delete, $"/{name}", null);

    public Task<JsonNode> ListAsync(string query = "") => SucceedAsync(HttpMethod.Get, $"?{query}", null);

    /// <summary>The newest version of the collection.</summary>
    public async Task<long> ReadVersionAsync() => VersionOf(await ListAsync());

    /// <summary>Sends a request and returns any response.</summary>
    public Task<(int Code, JsonNode Body)> SendAsync(HttpMethod method, string rest, string? body = null) =>
        _server.SendAsync(method, _path + rest, body);

    public Task<EventStream> WatchAsync(string query) =>
        EventStream.OpenAsync(_server.Admin, $"{_path}?watch=true&{query}");

    private static string Describe(string name, string color) =>
        $$"""{"metadata":{"name":"{{name}}","labels":{"color":"{{color}}"} } }""";

    private async Task<JsonNode> SucceedAsync(HttpMethod method, string rest, string? body)
    {
        (int code, JsonNode response) = await SendAsync(method, rest, body);
        Assert.That(code, Is.LessThan(300), response.ToJsonString());
        return response;
    }
}
