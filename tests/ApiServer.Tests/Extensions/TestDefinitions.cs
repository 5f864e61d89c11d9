using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Extensions;

/// <summary>Writes definitions, and requests about their objects.</summary>
internal static class TestDefinitions
{
    public const string Path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    public const string Open = """{"type":"object","x-kubernetes-preserve-unknown-fields":true}""";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    /// <summary>A definition of the kind Widget in a group of its own. Its first version is the stored one.</summary>
    /// <param name="group">Without ".test".</param>
    /// <param name="specs">For v1, v2 and so on: the properties of the spec.</param>
    public static JsonNode Define(string group, params string[] specs) => JsonNode.Parse($$"""
        {"metadata":{"name":"widgets.{{group}}.test"},
         "spec":{"group":"{{group}}.test","scope":"Namespaced","names":{"plural":"widgets","kind":"Widget"},
           "versions":[{{string.Join(',', specs.Select(Version))}}]} }
        """)!;

    public static JsonNode Version(this JsonNode definition, int number) =>
        definition["spec"]!["versions"]![number - 1]!;

    public static string Widgets(string group, string version = "v1") =>
        $"/apis/{group}.test/{version}/namespaces/default/widgets";

    public static string Widget(string group, string name, string spec, string version = "v1") => $$"""
        {"apiVersion":"{{group}}.test/{{version}}","kind":"Widget","metadata":{"name":"{{name}}"},"spec":{{spec}} }
        """;

    /// <summary>Creates a definition and returns as soon as it says that it is established.</summary>
    public static async Task InstallAsync(this TestApiServer server, JsonNode definition)
    {
        await server.ExpectAsync(201, HttpMethod.Post, Path, definition.ToJsonString());
        await server.UntilAsync(
            $"{Path}/{definition["metadata"]!["name"]}", static (_, body) => ReasonOf(
                body, "Established") is "InitialNamesAccepted");
    }

    public static string? ReasonOf(JsonNode definition, string condition) =>
        (string?)definition["status"]?["conditions"]?.AsArray()
            .FirstOrDefault(item => (string?)item!["type"] == condition)?["reason"];

    public static async Task<JsonNode> ExpectAsync(
        this TestApiServer server, int code, HttpMethod method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(method, path);
        string type = method != HttpMethod.Patch ? "json" : body is ['[', ..] ? "json-patch+json" : "merge-patch+json";
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, $"application/{type}");
        using HttpResponseMessage response = await server.Admin.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That((int)response.StatusCode, Is.EqualTo(code), text[..Math.Min(text.Length, 2000)]);
        return text is ['{', ..] ? JsonNode.Parse(text, documentOptions: new() { MaxDepth = 1100 })! : text;
    }

    public static Task<JsonNode> GetAsync(this TestApiServer server, string path) =>
        server.ExpectAsync(200, HttpMethod.Get, path);

    public static async Task<JsonNode> UntilAsync(
        this TestApiServer server, string path, Func<int, JsonNode, bool> holds)
    {
        using var limit = new CancellationTokenSource(WaitTimeout);
        while (true)
        {
            (int code, JsonNode body) = await server.SendAsync(HttpMethod.Get, path);
            if (holds(code, body))
            {
                return body;
            }

            Assert.That(limit.IsCancellationRequested, Is.False, $"{path}: {body.ToJsonString()}");
            await Task.Delay(5, CancellationToken.None);
        }
    }

    /// <summary>Begins a watch; its task has "TYPE name spec" for each event when the server has ended it.</summary>
    public static async Task<Task<string[]>> WatchAsync(this TestApiServer server, string pathAndQuery)
    {
        Stream stream = await server.Admin.GetStreamAsync($"{pathAndQuery}&watch=1");
        async Task<string[]> ReadAsync()
        {
            using var events = new StreamReader(stream);
            return
            [
                .. from line in (await events.ReadToEndAsync().WaitAsync(WaitTimeout)).Split('\n')
                   where line.Length > 0
                   let happened = JsonNode.Parse(line)!
                   let value = happened["object"]!
                   let name = value["metadata"]!["name"] ?? value["message"]
                   select $"{happened["type"]} {name} {value["spec"]?.ToJsonString()}",
            ];
        }

        return ReadAsync();
    }

    public static string[] NamesIn(JsonNode list) =>
        [.. list["items"]!.AsArray().Select(static item => (string)item!["metadata"]!["name"]!)];

    private static string Version(string spec, int index) => $$"""
        {"name":"v{{index + 1}}","served":true,"storage":{{(index == 0 ? "true" : "false")}},
         "schema":{"openAPIV3Schema":{"type":"object",
           "properties":{"spec":{"type":"object","properties":{{spec}} } } } } }
        """;
}
