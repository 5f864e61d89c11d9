using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: each way to ask for a watch gets the response that kube-apiserver gives.</summary>
public sealed class WatchRequestTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";
    private const string OldMaps = "/api/v1/watch/namespaces/default/configmaps";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        await _server.SendAsync(HttpMethod.Post, Maps, """{"metadata":{"name":"a","labels":{"mine":""}}}""");
        await _server.SendAsync(HttpMethod.Post, Maps, """{"metadata":{"name":"b","labels":{"mine":""}}}""");
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase("DELETE", $"{OldMaps}/a", 405)]
    [TestCase("PATCH", $"{OldMaps}/a", 405)]
    [TestCase("PATCH", "/api/v1/watch/namespaces/default/status", 404)]
    public async Task OldPath_OnlyWatchesWholeObjects(string method, string path, int code) =>
        Assert.That((await _server.SendAsync(new HttpMethod(method), path, "{}")).Code, Is.EqualTo(code));

    [TestCase($"{Maps}?watch=1", true)]
    [TestCase($"{Maps}?watch=1&resourceVersion=0", true)]
    [TestCase($"{Maps}?watch=1&sendInitialEvents=&resourceVersionMatch=NotOlderThan", true)]
    [TestCase($"{OldMaps}?continue=ignored", false)]
    public async Task Watch_WithoutAVersion_MarksTheEndOfTheExistingObjects(string path, bool isMarked)
    {
        JsonNode[] events = await WatchAsync($"{path}&labelSelector=mine&allowWatchBookmarks=1&timeoutSeconds=1");
        Assert.That(
            events.Select(static item => item["object"]!["metadata"]!["annotations"]?.ToJsonString()),
            Is.EqualTo<string?[]>(isMarked ? [null, null, """{"k8s.io/initial-events-end":"true"}"""] : [null, null]));
    }

    [Test]
    public async Task InitialEvents_OfAFutureVersion_FailWithAnEvent()
    {
        JsonNode[] events = await WatchAsync(
            $"{Maps}?watch=1&sendInitialEvents=1&resourceVersionMatch=NotOlderThan&resourceVersion=99999");
        Assert.That(
            events.Select(static item => ((string?)item["type"], (int?)item["object"]!["code"])),
            Is.EqualTo([("ERROR", 504)]));
    }

    [TestCase("application/json", WebSocketMessageType.Text, "{\"type\":\"ADDED\"")]
    [TestCase("application/vnd.kubernetes.protobuf", WebSocketMessageType.Binary, "\n\u0005ADDED")]
    public async Task Watch_OverWebSocket_SendsAMessageForEachEvent(
        string accept, WebSocketMessageType type, string start)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var client = new ClientWebSocket();
        client.Options.AddSubProtocol("base64.binary.k8s.io");
        client.Options.SetRequestHeader("Accept", accept);
        var place = new Uri($"wss://{_server.Admin.BaseAddress!.Authority}{Maps}?watch=1&labelSelector=mine");
        await client.ConnectAsync(place, _server.Admin, timeout.Token);
        Assert.That(client.SubProtocol, Is.EqualTo("base64.binary.k8s.io"));
        byte[] block = new byte[4096];
        for (int events = 0; events < 2; events++)
        {
            WebSocketReceiveResult read = await client.ReceiveAsync(block, timeout.Token);
            Assert.That((read.MessageType, read.EndOfMessage), Is.EqualTo((type, true)));
            Assert.That(Encoding.Latin1.GetString(block, 0, start.Length), Is.EqualTo(start));
        }

        await client.CloseAsync(WebSocketCloseStatus.NormalClosure, null, timeout.Token);
        Assert.That(client.CloseStatus, Is.EqualTo(WebSocketCloseStatus.NormalClosure));
    }

    [Test]
    public async Task Watch_WithANegativeTimeout_IsOver() =>
        Assert.That(await WatchAsync($"{Maps}?watch=1&labelSelector=none&timeoutSeconds=-1"), Is.Empty);

    [Test]
    public async Task Bookmark_HasTheFieldsOfAnEmptyObject()
    {
        JsonNode[] events = await WatchAsync("/api/v1/pods?watch=1&allowWatchBookmarks=1&timeoutSeconds=1");
        Assert.That(events.Single()["object"]!["spec"]?.ToJsonString(), Is.EqualTo("""{"containers":null}"""));
    }

    private async Task<JsonNode[]> WatchAsync(string path) =>
    [
        .. (await _server.Admin.GetStringAsync(path).WaitAsync(TimeSpan.FromSeconds(30)))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonNode.Parse(line)!),
    ];
}
