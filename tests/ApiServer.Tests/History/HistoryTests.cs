using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Tests.Encryption;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Base.Identity;
using static Keelson.ApiServer.Tests.History.TestHistory;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Goal: the history says who changed what, has no noise and no secret, and brings objects back.</summary>
internal sealed class HistoryTests
{
    private TestApiServer _server = null!;
    private string _space = "";
    private int _count;

    private string Maps => MapsIn(_space);

    private string Changes => ChangesIn(_space);

    [OneTimeSetUp]
    public async Task StartAsync() =>
        _server = await TestApiServer.StartAsync(static options => options with { History = new() });

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [SetUp]
    public Task CreateNamespaceAsync() => _server.ExpectAsync(
        201, HttpMethod.Post, "/api/v1/namespaces", $$"""{"metadata":{"name":"{{_space = $"n{++_count}"}}"} }""");

    [Test]
    public async Task Object_CreatedChangedAndDeleted_HasAuthorsRevisionsAndDiffs_OnEveryServer()
    {
        await using TestApiServer other =
            await TestApiServer.StartAsync(static options => options with { History = new() }, _server.Store);
        using HttpClient writer = _server.CreateUser("writer", "system:masters");
        DateTimeOffset start = DateTimeOffset.UtcNow;
        await writer.SendAsync(HttpMethod.Post, $"{Maps}?fieldManager=tool", MapOf("a", "one"));
        JsonNode updated = await other.ExpectAsync(200, HttpMethod.Put, $"{Maps}/a", MapOf("a", "two"));
        await _server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a-longer", "else"));
        await _server.Admin.SendAsync(
            HttpMethod.Delete, $"{Maps}/a", null, "Impersonate-User: guest", "Impersonate-Group: system:masters");

        foreach (TestApiServer server in (TestApiServer[])[_server, other])
        {
            List<JsonNode> changes = await server.ListChangesAsync($"{Changes}?resource=cm&name=a&limit=2");
            Assert.That(
                changes.Texts("user", "action"), Is.EqualTo(
                    ["guest deleted", "keelson-admin updated", "writer created"]));
            Assert.That(changes.Select(static change => (DateTimeOffset)change["time"]!), Is.All.InRange(
                start, DateTimeOffset.UtcNow));
            Assert.That($"{changes[1]["revision"]}", Is.EqualTo((string?)updated["metadata"]!["resourceVersion"]));
            Assert.That(changes[1].ChangedLines(), Is.EqualTo(["-key: one", "+key: two"]));
            Assert.That(
                changes[1]["fields"]!.AsArray().Texts("path", "before", "after"), Is.EqualTo(["data.key one two"]));
            Assert.That(changes[0].ChangedLines(), Does.Contain("-key: two"));
            Assert.That((string?)changes[2]["manager"], Is.EqualTo("tool"));
        }
    }

    [Test]
    public async Task Namespace_WithNoise_ListsOnlyWhatPeopleChanged()
    {
        string sets = $"/apis/apps/v1/namespaces/{_space}/replicasets";
        using HttpClient controller = _server.CreateUser("system:serviceaccount:kube-system:some", "system:masters");
        await _server.ExpectAsync(201, HttpMethod.Post, sets, """
            {"metadata":{"name":"r"},"spec":{"selector":{"matchLabels":{"a":"b"}},
             "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}
            """);
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{sets}/r/status", """{"status":{"replicas":1}}""");
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{sets}/r?dryRun=All", """{"spec":{"replicas":9}}""");
        await _server.ExpectAsync(422, HttpMethod.Patch, $"{sets}/r", """{"spec":{"replicas":-1}}""");
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{sets}/r", """{"metadata":{"managedFields":[{}]}}""");
        const string Named = """{"metadata":{"name":"n"}}""";
        await _server.ExpectAsync(
            201, HttpMethod.Post, $"/apis/coordination.k8s.io/v1/namespaces/{_space}/leases", Named);
        await controller.SendAsync(HttpMethod.Post, Maps, MapOf("made", "x"));
        await controller.SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{_space}/endpoints", Named);
        await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("default"), MapOf(_space, "elsewhere"));
        string beforeScaling = Now();
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{sets}/r/scale", """{"spec":{"replicas":3}}""");

        async Task<IEnumerable<string>> ListAsync(string query) =>
            (await _server.ListChangesAsync($"{Changes}?{query}")).Texts("name", "action", "subresource");
        Assert.That(await ListAsync("limit=1"), Is.EqualTo(["r updated scale", "r created ", $"{_space} created "]));
        Assert.That(
            await ListAsync("controllers=true&limit=2"),
            Is.EqualTo(["r updated scale", "made created ", "r created ", $"{_space} created "]));
        Assert.That(await ListAsync($"since={beforeScaling}"), Is.EqualTo(["r updated scale"]));
        Assert.That(await ListAsync($"until={beforeScaling}&resource=rs"), Is.EqualTo(["r created "]));
    }

    [Test]
    public async Task Deletion_HeldByAFinalizer_NamesWhoAskedAndWhoFinished()
    {
        using HttpClient cleaner = _server.CreateUser("cleaner", "system:masters");
        await _server.ExpectAsync(
            201, HttpMethod.Post, Maps, """{"metadata":{"name":"a","finalizers":["example.com/x"]}}""");
        JsonNode held = await _server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a");
        held["metadata"]!["finalizers"] = null;
        await cleaner.SendAsync(HttpMethod.Put, $"{Maps}/a", held.ToJsonString());

        Assert.That(
            (await _server.ListChangesAsync($"{Changes}?resource=configmap&name=a")).Texts("user", "action"),
            Is.EqualTo(["cleaner deleted", "keelson-admin deleting", "keelson-admin created"]));
    }

    [Test]
    public async Task Secret_Changed_ShowsItsKeys_AndNoValueIsEvenStored()
    {
        string secrets = $"/api/v1/namespaces/{_space}/secrets";
        await _server.ExpectAsync(201, HttpMethod.Post, secrets, """
            {"metadata":{"name":"s","annotations":{"copy":"findme1",
              "kubectl.kubernetes.io/last-applied-configuration":"findme2"}},
             "data":{"same":"findme30","changed":"findme40","gone":"findme50"}}
            """);
        await _server.ExpectAsync(
            200, HttpMethod.Patch, $"{secrets}/s", """{"data":{"changed":"findme60","gone":null,"new":"findme70"}}""");
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{secrets}/s");

        List<JsonNode> changes = await _server.ListChangesAsync($"{Changes}?resource=secret&name=s");
        Assert.That(
            changes[1].ChangedLines(),
            Is.EquivalentTo(
                ["-changed: (hidden)", "+changed: (hidden, changed)", "-gone: (hidden)", "+new: (hidden)"]));
        Assert.That(
            await ReadStoredAsync(_server.Store), Does.Contain($"secrets/{_space}/s").And.Not.Contain("findme"));
        await _server.ExpectAsync(400, HttpMethod.Get, $"{Changes}?resource=secret&name=s&at={Now()}");
    }

    [Test]
    public async Task CustomObject_WhoseDefinitionIsGone_IsStillFoundByItsFullName()
    {
        string widgets = TestDefinitions.Widgets("past");
        await _server.InstallAsync(TestDefinitions.Define("past", """{"shape":{"type":"string"}}"""));
        await _server.ExpectAsync(
            201, HttpMethod.Post, widgets, TestDefinitions.Widget("past", "w", """{"shape":"round"}"""));
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{widgets}/w", """{"spec":{"shape":"flat"}}""");
        string then = Now();
        Assert.That(
            await _server.ListChangesAsync($"{ChangesIn("default")}?resource=Widget&name=w"), Has.Count.EqualTo(2));
        const string Definition = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.past.test";
        await _server.ExpectAsync(200, HttpMethod.Delete, Definition);
        await _server.UntilAsync(Definition, static (code, _) => code == 404);

        string query = $"{ChangesIn("default")}?resource=widgets.past.test&name=w";
        Assert.That(
            (await _server.ListChangesAsync(query)).Texts("action"), Is.EqualTo(["deleted", "updated", "created"]));
        Assert.That(
            (await _server.GetAsync($"{query}&at={then}")).ToJsonString(),
            Is.EqualTo("""{"kind":"Widget","apiVersion":"past.test/v1","metadata":"""
                + """{"name":"w","namespace":"default"},"spec":{"shape":"flat"}}"""));
    }

    [TestCase("own", false)]
    [TestCase("reported", true)]
    public async Task Status_OfACustomObject_IsKept_UnlessItIsASubresource(string group, bool isSubresource)
    {
        JsonNode definition = TestDefinitions.Define(group, "{}");
        definition.Version(1)["schema"] =
            JsonNode.Parse("""{"openAPIV3Schema":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}""");
        definition.Version(1)["subresources"] = isSubresource ? JsonNode.Parse("""{"status":{}}""") : null;
        await _server.InstallAsync(definition);
        string widgets = TestDefinitions.Widgets(group);
        await _server.ExpectAsync(
            201, HttpMethod.Post, widgets, TestDefinitions.Widget(group, "w", """{},"shape":1"""));
        await _server.ExpectAsync(
            200, HttpMethod.Patch, $"{widgets}/w{(isSubresource ? "/status" : "")}", """{"status":"draft"}""");
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{widgets}/w", """{"shape":2}""");

        JsonNode past =
            await _server.GetAsync($"{ChangesIn("default")}?resource=widgets.{group}.test&name=w&at={Now()}");
        Assert.That($"{past["shape"]} {past["status"]}", Is.EqualTo(isSubresource ? "2 " : "2 draft"));
    }

    [TestCase("/api/v1", "services", """ "spec":{"ports":[{"port":80}]} """)]
    [TestCase("/api/v1", "configmaps", """ "binaryData":{"a":"AAEC"},"data":{"b":"\u001b[2J\nyes\n"} """)]
    [TestCase("/api/v1", "configmaps", """ "data":{"a":"\u202e\u200b","b":"\ufffe\n\udb40\udc41😀\n"} """)]
    [TestCase("/apis/batch/v1", "jobs", """
        "spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"i"}]}}}
        """)]
    public async Task Object_Deleted_ComesBackFromItsYaml(string api, string plural, string content)
    {
        string path = $"{api}/namespaces/{_space}/{plural}";
        string early = Now();
        JsonNode first = await _server.ExpectAsync(
            201, HttpMethod.Post, path, $$"""{"metadata":{"name":"a"},{{content}} }""");
        string query = $"{Changes}?resource={plural}&name=a&at=";
        using var request =
            new HttpRequestMessage(HttpMethod.Get, query + Now()) { Headers = { { "Accept", "application/yaml" } } };
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{path}/a?propagationPolicy=Background");

        Assert.That(
            $"{await _server.ExpectAsync(404, HttpMethod.Get, query + early)}", Does.Contain("it was created at"));
        Assert.That($"{await _server.ExpectAsync(404, HttpMethod.Get, query + Now())}", Does.Contain(
            "keelson-admin deleted it"));
        await _server.ExpectAsync(410, HttpMethod.Get, query + "2020-01-01T00:00:00Z");
        using HttpResponseMessage past = await _server.Admin.SendAsync(request);
        string yaml = await past.Content.ReadAsStringAsync();
        using var body = new StringContent(yaml, Encoding.UTF8, "application/yaml");
        using HttpResponseMessage created = await _server.Admin.PostAsync(new Uri(path, UriKind.Relative), body);
        JsonNode second = await TestApiServer.ReadAsync(created);
        Assert.That((int)created.StatusCode, Is.EqualTo(201), $"{second}");
        Assert.That(yaml, Does.Not.Match("uid|status|resourceVersion|managedFields|clusterIP|\e"));
        Assert.That(yaml, Does.Not.Match(@"\p{Cf}|\ufffe|\udb40"));
        Assert.That($"{second["data"]}{second["binaryData"]}", Is.EqualTo($"{first["data"]}{first["binaryData"]}"));
    }

    [Test]
    public async Task Object_FromBeforeTheHistory_IsFoundAsItIs_OrAsItsFirstChangeFoundIt()
    {
        await using (TestApiServer unaware = await TestApiServer.StartAsync(store: _server.Store))
        {
            await unaware.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", "old"));
            Assert.That(
                $"{await unaware.ExpectAsync(404, HttpMethod.Get, Changes)}", Does.Contain("--history-retention"));
        }

        string query = $"{Changes}?resource=cm&name=a&at={Now()}";
        Assert.That((string?)(await _server.GetAsync(query))["data"]!["key"], Is.EqualTo("old"));
        await _server.ExpectAsync(200, HttpMethod.Put, $"{Maps}/a", MapOf("a", "newer"));
        await _server.ExpectAsync(200, HttpMethod.Put, $"{Maps}/a", MapOf("a", "newest"));
        Assert.That((string?)(await _server.GetAsync(query))["data"]!["key"], Is.EqualTo("old"));
    }

    [Test]
    public async Task Object_NearTheSizeLimit_IsStoredAndComesBack()
    {
        (string first, string second) = (new('a', 1_040_000), new('b', 1_040_000));
        await _server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", first));
        string early = Now();
        // Both states together exceed a request to the store, so this record stays without them.
        JsonNode replaced = await _server.ExpectAsync(200, HttpMethod.Put, $"{Maps}/a", MapOf("a", second));
        string late = Now();
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a");

        string query = $"{Changes}?resource=cm&name=a";
        List<JsonNode> changes = await _server.ListChangesAsync(query);
        Assert.That(changes.Select(static change => change["omitted"] is null), Is.EqualTo([true, false, true]));
        Assert.That($"{changes[1]["revision"]}", Is.EqualTo((string?)replaced["metadata"]!["resourceVersion"]));
        Assert.That(changes[0].ToJsonString(), Has.Length.LessThan(2000));
        Assert.That((string?)(await _server.GetAsync($"{query}&at={early}"))["data"]!["key"] == first);
        Assert.That((string?)(await _server.GetAsync($"{query}&at={late}"))["data"]!["key"] == second);
    }

    [Test]
    public async Task Compaction_EndsListsAndWatchesAsEver_AndLeavesTheHistory()
    {
        JsonNode first = await _server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", "one"));
        JsonNode second = await _server.ExpectAsync(200, HttpMethod.Put, $"{Maps}/a", MapOf("a", "two"));
        long VersionOf(JsonNode value) =>
            long.Parse((string)value["metadata"]!["resourceVersion"]!, CultureInfo.InvariantCulture);
        await _server.Store.CompactAsync(new Revision(VersionOf(second)), CancellationToken.None);

        await _server.ExpectAsync(
            410, HttpMethod.Get, $"{Maps}?resourceVersion={VersionOf(first)}&resourceVersionMatch=Exact");
        Assert.That(await _server.ListChangesAsync($"{Changes}?resource=cm&name=a"), Has.Count.EqualTo(2));
        Assert.That(VersionOf(second), Is.EqualTo(VersionOf(first) + 1), "a record takes no revision of its own");
    }

    [Test]
    public async Task Objects_WithAndWithoutHistory_AreTheSameBytes()
    {
        await using TestApiServer unaware = await TestApiServer.StartAsync(store: _server.Store);
        List<string> texts = [];
        foreach (TestApiServer server in (TestApiServer[])[_server, unaware])
        {
            await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", "one"));
            texts.Add(System.Text.RegularExpressions.Regex.Replace(
                await server.Admin.GetStringAsync(new Uri($"{Maps}/a", UriKind.Relative)),
                "\"(uid|resourceVersion|creationTimestamp|time)\":\"[^\"]*\"",
                "$1"));
            await server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a");
        }

        Assert.That(texts[0], Is.EqualTo(texts[1]));
    }

    [Test]
    public async Task Watch_FromAList_SendsTheLaterChangesOfItsNamespace()
    {
        string version = (string)(await _server.GetAsync(Changes))["resourceVersion"]!;
        await _server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", "one"));
        using var lines = new StreamReader(
            await _server.Admin.GetStreamAsync(
                new Uri($"{Changes}?watch=true&resourceVersion={version}", UriKind.Relative)));
        await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("default"), MapOf(_space, "elsewhere"));
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a");

        JsonNode[] changes =
            [JsonNode.Parse((await lines.ReadLineAsync())!)!, JsonNode.Parse((await lines.ReadLineAsync())!)!];
        Assert.That(changes.Texts("name", "action"), Is.EqualTo(["a created", "a deleted"]));
    }

    [Test]
    public async Task States_OfAnEncryptedKind_AreEncryptedToo_AndEndWithTheirKey()
    {
        await using var keys = new TestKeys { History = new() };
        TestApiServer first = await keys.StartAsync(
            TestKeys.Entry("configmaps", TestKeys.Provider("aesgcm", "old"), TestKeys.InClear));
        await first.ExpectAsync(201, HttpMethod.Post, MapsIn("default"), MapOf("a", "findme"));
        await first.ExpectAsync(200, HttpMethod.Delete, MapsIn("kube-system"));
        string query = $"{ChangesIn("default")}?resource=cm&name=a";

        Assert.That((await first.ListChangesAsync(query))[0].ChangedLines(), Does.Contain("+key: findme"));
        Assert.That(await ReadStoredAsync(keys.Store), Does.Not.Contain("findme"));
        keys.Write(TestKeys.Entry("configmaps", TestKeys.Provider("aesgcm", "new"), TestKeys.InClear));
        JsonNode later = await first.UntilAsync(query, static (_, page) => page["items"]![0]!["omitted"] is not null);
        Assert.That((string?)later["items"]![0]!["user"], Is.EqualTo("keelson-admin"));
    }

    [TestCase("")]
    [TestCase("""{"ignoreStoreReadErrorWithClusterBreakingPotential":true}""")]
    public async Task Value_ThatCannotBeRead_IsDeletedWithARecord(string options)
    {
        var damage = new Etcd.PutCommand(Encoding.UTF8.GetBytes($"/registry/configmaps/{_space}/a"), "{no"u8.ToArray());
        await _server.Store.PutAsync(damage, CancellationToken.None);
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a", options.Length > 0 ? options : null);

        JsonNode change = (await _server.ListChangesAsync($"{Changes}?resource=cm&name=a")).Single();
        Assert.That($"{change["action"]}: {change["omitted"]}", Does.Match("deleted: .*unreadable"));
    }

    [TestCase("resource=nothing", "no resource \"nothing\"")]
    [TestCase("name=a", "needs a resource")]
    [TestCase("resource=cm&name=a/b", "cannot contain")]
    [TestCase("resource=nodes&at=2026-01-01T00:00:00Z", "a namespace, or one object")]
    [TestCase("resource=leases&at=2026-01-01T00:00:00Z", "does not follow")]
    [TestCase("at=2100-01-01T00:00:00Z&continue=7f", "token")]
    [TestCase("format=xml", "json or yaml")]
    [TestCase("since=yesterday", "expected a time")]
    [TestCase("limit=many", "whole number")]
    [TestCase("continue=zz", "token")]
    public async Task Query_Invalid_IsRefusedWithTheReason(string query, string reason) => Assert.That(
        (string?)(await _server.ExpectAsync(400, HttpMethod.Get, $"{Changes}?{query}"))["message"],
        Does.Contain(reason));

    [TestCase("continue=ffff00")]
    [TestCase("since=9999-12-31T23:59:59Z&until=0001-01-01T00:00:00Z")]
    [TestCase("resource=cm&name=a&since=9999-12-31T23:59:59Z&continue=7f")]
    public async Task Query_ForNothing_IsEmpty(string query) =>
        Assert.That((await _server.GetAsync($"{Changes}?{query}"))["items"]!.AsArray(), Is.Empty);
}
