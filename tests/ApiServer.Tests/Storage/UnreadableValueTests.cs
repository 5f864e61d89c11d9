using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Storage;

/// <summary>Goal: an unreadable value only affects requests for that object.</summary>
[Category("Long")]
public sealed class UnreadableValueTests
{
    private const string Core = "/api/v1/namespaces/default";
    private const string WrongType = """{"metadata":{"name":"bad","labels":{"a":"b"},"finalizers":["a/b"]},"data":7}""";

    private static readonly string[] Encodings =
    [
        "application/json", "application/yaml", "application/vnd.kubernetes.protobuf",
        "application/json;as=Table;g=meta.k8s.io;v=v1",
        "application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
    ];

    [TestCase("k8s:enc:aescbc:v1:key:what only another server can read")]
    [TestCase("")]
    [TestCase("{\"metadata\":{\"labels\":{\"a\":1}}}")]
    public async Task Watches_BesideAValueThatCannotBeRead_GoOn(string value)
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        // A selector makes the server read the labels of every change.
        for (int round = 0; round < 20; round++)
        {
            await server.SendAsync(HttpMethod.Get, $"{Core}/secrets?labelSelector=a%3Db");
        }

        await server.Store.PutAsync(
            new PutCommand("/registry/secrets/default/sealed"u8.ToArray(), Encoding.UTF8.GetBytes(value)),
            CancellationToken.None);
        (_, JsonNode created) =
            await server.SendAsync(HttpMethod.Post, $"{Core}/configmaps", """{"metadata":{"name":"open"}}""");
        // The response proves that the server has processed all earlier events.
        (int code, JsonNode list) = await server.SendAsync(
            HttpMethod.Get, $"{Core}/configmaps?resourceVersion={(string?)created["metadata"]!["resourceVersion"]}");
        Assert.That(code, Is.EqualTo(200), list.ToJsonString());
    }

    [Test]
    public async Task Watch_ThatMeetsAValueThatCannotBeRead_EndsWithTheReason()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        await server.Store.PutAsync(
            new PutCommand("/registry/secrets/default/sealed"u8.ToArray(), "k8s:enc:aescbc:v1:key:sealed"u8.ToArray()),
            CancellationToken.None);
        (int code, JsonNode last) =
            await server.SendAsync(HttpMethod.Get, $"{Core}/secrets?watch=true&timeoutSeconds=30");
        Assert.That((code, (string?)last["type"]), Is.EqualTo((200, "ERROR")));
        Assert.That((int?)last["object"]!["code"], Is.EqualTo(500));
    }

    [Test]
    public async Task Value_ThatCannotBeDecoded_BlocksNoList_AndCanBeDeleted()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        foreach (string name in (string[])["a-good", "z-good"])
        {
            await server.SendAsync(HttpMethod.Post, $"{Core}/secrets", Secret(name));
        }

        using RangeReply good = (await server.Store.RangeAsync(
            new RangeCommand(KeyBounds.Single("/registry/secrets/default/a-good"u8.ToArray())), default)).Value!;
        string own = Encoding.UTF8.GetString(good.Values[0].Value.Span);
        string[] damaged =
        [
            own[..^3], own + "}", own.Replace("\"Opaque\"", "7", StringComparison.Ordinal),
            own.Replace("Opaque\"", "Opaque", StringComparison.Ordinal),
            own.Replace("\"f:type\":", "\"f:type\"", StringComparison.Ordinal),
        ];
        foreach (string value in (string[])["", "text", "{}", "[]", "k8s\0\u0012\u007f", WrongType, .. damaged])
        {
            await PutAsync(server, "secrets/default/bad", value);
            foreach (string accept in Encodings)
            {
                foreach (string query in (string[])["", "pretty=true", "labelSelector=a", "limit=2"])
                {
                    using var request = new HttpRequestMessage(HttpMethod.Get, $"{Core}/secrets?{query}");
                    request.Headers.Accept.ParseAdd(accept);
                    using HttpResponseMessage response = await server.Admin.SendAsync(request);
                    string list = await response.Content.ReadAsStringAsync();
                    Assert.That(list, Does.Contain("a-good").And.Contain("z-good"), $"{value} {accept} {query}");
                    Assert.That(query.Length > 0 || response.Headers.Contains("Warning"), Is.True);
                    Assert.That(list[0] != '{' || JsonNode.Parse(list) is JsonObject, Is.True);
                }
            }

            (_, JsonNode error) = await server.SendAsync(HttpMethod.Get, $"{Core}/secrets/bad");
            Assert.That((string?)error["message"], Does.Contain("an object cannot be read"));
            Assert.That((await server.SendAsync(HttpMethod.Delete, $"{Core}/secrets/bad")).Code, Is.EqualTo(200));
            Assert.That((await server.SendAsync(HttpMethod.Get, $"{Core}/secrets/bad")).Code, Is.EqualTo(404));
        }
    }

    [Test]
    public async Task Watch_OfAnObjectThatIsDamaged_ReportsOnlyItsDeletion(
        [Values("", "labelSelector=a")] string query, [Values("text", WrongType)] string value)
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        await PutAsync(server, "secrets/default/always-bad", value);
        await server.SendAsync(HttpMethod.Post, $"{Core}/secrets", Secret("bad"));
        using var events = new StreamReader(await server.Admin.GetStreamAsync(
            new Uri($"{Core}/secrets?watch=true&timeoutSeconds=60&{query}", UriKind.Relative)));
        Assert.That(await events.ReadLineAsync(), Does.Match("ADDED.*\"bad\""));
        await PutAsync(server, "secrets/default/bad", value);
        await server.SendAsync(HttpMethod.Post, $"{Core}/secrets", Secret("later"));
        Assert.That(await events.ReadLineAsync(), Does.Match("ADDED.*\"later\""));
        await server.SendAsync(HttpMethod.Delete, $"{Core}/secrets/bad");
        Assert.That(await events.ReadLineAsync(), Does.Match("DELETED.*\"bad\""));
    }

    [Test]
    public async Task Value_WhoseKeyIsLost_IsNotHidden_AndIsDeletedOnlyByTheUnsafeOption()
    {
        const string Unsafe = """{"ignoreStoreReadErrorWithClusterBreakingPotential":true}""";
        await using TestApiServer server = await TestApiServer.StartAsync();
        await PutAsync(server, "secrets/default/a", "k8s:enc:aescbc:v1:key:sealed");
        Assert.That((await server.SendAsync(HttpMethod.Get, $"{Core}/secrets")).Code, Is.EqualTo(500));
        Assert.That((await server.SendAsync(HttpMethod.Delete, $"{Core}/secrets/a")).Code, Is.EqualTo(500));
        Assert.That((await server.SendAsync(HttpMethod.Delete, $"{Core}/secrets/a", Unsafe)).Code, Is.EqualTo(200));
        Assert.That((await server.SendAsync(HttpMethod.Get, $"{Core}/secrets")).Code, Is.EqualTo(200));
    }

    [Test]
    public async Task Server_WithABadValueOfEveryKind_Starts_AndCanDeleteThem()
    {
        await using TestApiServer first = await TestApiServer.StartAsync();
        KindDescription[] kinds =
        [
            .. first.Kinds.Current.All.Select(static kind => kind.Description)
                .Where(static kind => kind.Verbs.Count == 0 || kind.Verbs.Contains("delete")),
        ];
        foreach (KindDescription kind in kinds)
        {
            var key = ObjectKeys.Of(kind, "default", $"bad-{kind.Version}{kind.Group}");
            await first.Store.PutAsync(new PutCommand(key, "text"u8.ToArray()), default);
        }

        await using TestApiServer server = await TestApiServer.StartAsync(store: first.Store);
        foreach (KindDescription kind in kinds)
        {
            string path = $"/{(kind.Group.Length == 0 ? "api" : "apis")}/{kind.ApiVersion}"
                + $"{(kind.IsNamespaced ? "/namespaces/default" : "")}/{kind.Plural}";
            Assert.That((await server.SendAsync(HttpMethod.Get, path)).Code, Is.EqualTo(200), path);
            (int code, JsonNode body) =
                await server.SendAsync(HttpMethod.Delete, $"{path}/bad-{kind.Version}{kind.Group}");
            Assert.That(code, Is.EqualTo(200), $"{path}: {body}");
        }
    }

    [Test]
    public async Task Server_WhoseOwnObjectsAreAllDamaged_Starts()
    {
        await using TestApiServer first = await TestApiServer.StartAsync();
        var query = new RangeCommand(KeyBounds.Prefix("/registry/"u8.ToArray()));
        using RangeReply all = (await first.Store.RangeAsync(query, default)).Value!;
        await Task.WhenAll(all.Values.Select(
            stored => first.Store.PutAsync(new PutCommand(stored.Key, "text"u8.ToArray()), default).AsTask()));
        await using TestApiServer server = await TestApiServer.StartAsync(store: first.Store);
        Assert.That((await server.SendAsync(HttpMethod.Get, "/api/v1/namespaces")).Code, Is.EqualTo(200));
    }

    private static string Secret(string name) => $$$"""{"metadata":{"labels":{"a":"b"},"name":"{{{name}}}"}}""";

    private static async Task PutAsync(TestApiServer server, string key, string value) => await server.Store.PutAsync(
        new PutCommand(Encoding.UTF8.GetBytes($"/registry/{key}"), Encoding.UTF8.GetBytes(value)), default);
}
