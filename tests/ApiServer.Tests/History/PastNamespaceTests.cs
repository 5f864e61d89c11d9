using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Tests.Extensions;
using static Keelson.ApiServer.Tests.History.TestHistory;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Goal: all that people made in a namespace comes back, in pages, or is named.</summary>
internal sealed class PastNamespaceTests
{
    private const string Namespaces = "/api/v1/namespaces";
    private const string Component = "?fieldManager=kube-controller-manager";

    private TestApiServer _server = null!;

    /// <summary>It records nothing, so its objects are like those that have not changed within the retention.</summary>
    private TestApiServer _unaware = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync(static options => options with { History = new() });
        _unaware = await TestApiServer.StartAsync(store: _server.Store);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _unaware.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Test]
    public async Task Namespace_BeforeAndAfterItsDeletion_HasWhatPeopleMade_InTheOrderOfItsNeeds()
    {
        const string Core = $"{Namespaces}/shop";
        const string Widgets = "/apis/kept.test/v1/namespaces/shop/widgets";
        using HttpClient controller = _server.CreateUser("system:serviceaccount:kube-system:some", "system:masters");
        List<string> paths = [];
        async Task CreateAsync(HttpClient client, string path, string name, string rest = "", string metadata = "")
        {
            string body = $$"""{"metadata":{"name":"{{name}}"{{metadata}} }{{rest}} }""";
            (int code, JsonNode reply) = await client.SendAsync(HttpMethod.Post, path, body);
            Assert.That(code, Is.EqualTo(201), $"{reply}");
            paths.Add($"{path.Split('?')[0]}/{name}");
        }

        await _server.InstallAsync(TestDefinitions.Define("kept", "{}"));
        await CreateAsync(_unaware.Admin, Namespaces, "shop");
        await CreateAsync(_server.Admin, $"{Core}/resourcequotas", "quota");
        await CreateAsync(_unaware.Admin, $"{Core}/configmaps", "a");
        await CreateAsync(_server.Admin, $"{Core}/configmaps", "a-b");
        await CreateAsync(controller, $"{Core}/configmaps?fieldManager=helm", "a0");
        await CreateAsync(_unaware.Admin, $"{Core}/secrets", "old", ""","data":{"a":"findme00"}""");
        await CreateAsync(_unaware.Admin, $"{Core}/endpoints", "manual");
        await CreateAsync(_server.Admin, Widgets, "w", ""","apiVersion":"kept.test/v1","kind":"Widget" """);
        await CreateAsync(_unaware.Admin, $"{Core}/configmaps", "kube-root-ca.crt");
        await CreateAsync(_unaware.Admin, $"{Core}/serviceaccounts", "default");
        await CreateAsync(controller, $"{Core}/configmaps{Component}", "generated");
        await CreateAsync(_server.Admin, $"{Core}/configmaps", "owned", metadata: """
            ,"ownerReferences":[{"apiVersion":"kept.test/v1","kind":"Widget","name":"w","uid":"1","controller":true}]
            """);
        await CreateAsync(_server.Admin, $"{Core}/configmaps", "gone");
        await _server.ExpectAsync(200, HttpMethod.Delete, paths[^1]);
        paths.RemoveAt(paths.Count - 1);
        string then = Now();
        await CreateAsync(_server.Admin, $"{Core}/configmaps", "later");

        async Task CheckAsync(int limit)
        {
            (List<string> names, string remarks) = await ReadAsync("shop", $"at={then}&limit={limit}");
            Assert.That(names[1..4].Order(StringComparer.Ordinal), Is.EqualTo(["a", "a-b", "a0"]));
            Assert.That((string[])[names[0], .. names[4..]], Is.EqualTo(["shop", "manual", "w", "quota"]));
            Assert.That(remarks, Does.StartWith("secrets/old: ").And.Not.Contain("\n"));
        }

        await CheckAsync(1);
        foreach (string path in paths.Skip(1))
        {
            Assert.That((await controller.SendAsync(HttpMethod.Delete, path + Component)).Code, Is.EqualTo(200));
            await CheckAsync(500);
        }

        await _server.FinishNamespaceAsync(Core);
        await CheckAsync(2);
        Assert.That((await ReadAsync("shop", $"at={then}&resource=quota")).Names, Is.EqualTo(["quota"]));
        await _server.ExpectAsync(404, HttpMethod.Get, $"{ChangesIn("shop")}?at={Now()}");
        await _server.ExpectAsync(410, HttpMethod.Get, $"{ChangesIn("shop")}?at=2020-01-01T00:00:00Z");
        List<JsonNode> changes = await _server.ListChangesAsync($"{All}?resource=ns&name=shop");
        Assert.That((DateTimeOffset)changes[0]["restoreAt"]!, Is.LessThan((DateTimeOffset)changes[^1]["time"]!));
    }

    [Test]
    public async Task Namespace_WithLargeObjects_ComesInBoundedPages_WhileItChanges()
    {
        await _server.ExpectAsync(201, HttpMethod.Post, Namespaces, """{"metadata":{"name":"large"}}""");
        for (int index = 0; index < 7; index++)
        {
            await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("large"), MapOf($"m{index}", new('x', 400_000)));
        }

        string query = $"at={Now()}";
        JsonNode first = await _server.GetAsync($"{ChangesIn("large")}?{query}");
        Assert.That(first["documents"]!.AsArray(), Has.Count.EqualTo(4));
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{MapsIn("large")}/m4");
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{MapsIn("large")}/m5");
        await _server.ExpectAsync(201, HttpMethod.Post, MapsIn("large"), MapOf("m5", "another"));

        (List<string> names, string remarks) = await ReadAsync("large", query, $"{first["continue"]}");
        Assert.That(names, Is.EqualTo(["m3", "m6", "m4", "m5"]));
        Assert.That(remarks, Does.Contain("--server-side"));
    }

    [Test]
    public async Task CustomObject_WhoseVersionOrKindIsGone_IsConverted_OrNamed()
    {
        const string Definition = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.lost.test";
        await _server.InstallAsync(TestDefinitions.Define("lost", "{}", "{}"));
        await _server.ExpectAsync(
            201, HttpMethod.Post, TestDefinitions.Widgets("lost"), TestDefinitions.Widget("lost", "w", "{}"));
        string query = $"at={Now()}";
        JsonNode definition = await _server.GetAsync(Definition);
        definition.Version(1)["served"] = false;
        await _server.ExpectAsync(200, HttpMethod.Put, Definition, definition.ToJsonString());
        await _server.UntilAsync(TestDefinitions.Widgets("lost"), static (code, _) => code == 404);
        Assert.That($"{await _server.GetAsync($"{ChangesIn("default")}?{query}")}", Does.Contain("lost.test/v2"));

        await _server.ExpectAsync(200, HttpMethod.Delete, Definition);
        await _server.UntilAsync(TestDefinitions.Widgets("lost", "v2"), static (code, _) => code == 404);
        (List<string> names, string remarks) = await ReadAsync("default", query);
        Assert.That(names, Is.EqualTo(["default"]));
        Assert.That(remarks, Does.Contain("bring back customresourcedefinition/widgets.lost.test"));
    }

    [TestCase("services", """ "ports":[{"port":80}],"clusterIP":"10.96.0.53" """, "10.96.0.53")]
    [TestCase("services", """ "ports":[{"port":80,"nodePort":30053}],"type":"NodePort" """, "30053")]
    [TestCase("pods", """ "containers":[{"name":"c","image":"i"}],"nodeName":"chosen" """, "chosen")]
    public async Task Field_ThatTheClusterUsuallyAssigns_StaysIfAPersonWroteIt(string plural, string spec, string text)
    {
        string space = $"n{text.Replace('.', '-')}";
        string path = $"{Namespaces}/{space}/{plural}";
        await _server.ExpectAsync(201, HttpMethod.Post, Namespaces, $$"""{"metadata":{"name":"{{space}}"} }""");
        await _server.ExpectAsync(
            201, HttpMethod.Post, $"{Namespaces}/{space}/serviceaccounts", """{"metadata":{"name":"default"}}""");
        await _unaware.ExpectAsync(201, HttpMethod.Post, path, $$"""{"metadata":{"name":"a"},"spec":{ {{spec}} } }""");
        string query = $"{ChangesIn(space)}?at={Now()}&resource={plural}";
        async Task CheckAsync()
        {
            Assert.That($"{(await _server.GetAsync($"{query}&name=a"))["spec"]}", Does.Contain(text));
            Assert.That($"{(await _server.GetAsync(query))["warnings"]}", Is.EqualTo("[]"));
        }

        await CheckAsync();
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{path}/a?gracePeriodSeconds=0");
        await CheckAsync();
    }

    [Test]
    public async Task Fields_ThatPeopleMayHaveWritten_AreNamedWhenLeftOut()
    {
        const string Services = $"{Namespaces}/named/services";
        await _server.ExpectAsync(201, HttpMethod.Post, Namespaces, """{"metadata":{"name":"named"}}""");
        await _unaware.ExpectAsync(201, HttpMethod.Post, Services, """
            {"metadata":{"name":"a","finalizers":["a.test/b"]},"spec":{"ports":[{"port":80}]}}
            """);
        await _unaware.ExpectAsync(200, HttpMethod.Patch, $"{Services}/a", """{"metadata":{"managedFields":[{}]}}""");

        Assert.That(
            (await ReadAsync("named", $"at={Now()}")).Remarks,
            Does.StartWith("services/a is printed without the finalizer a.test/b, clusterIP 10."));
    }

    private async Task<(List<string> Names, string Remarks)> ReadAsync(string space, string query, string? token = "")
    {
        (List<string> names, List<string> remarks) = ([], []);
        while (token is not null)
        {
            JsonNode page = await _server.GetAsync($"{ChangesIn(space)}?{query}&continue={token}");
            Assert.That($"{page}", Does.Not.Contain("findme"));
            names.AddRange(page["documents"]!.AsArray().GetValues<string>()
                .Select(static document => $"{JsonNode.Parse(document)!["metadata"]!["name"]}"));
            remarks.AddRange(page["omitted"]!.AsArray().Concat(page["warnings"]!.AsArray()).Select(each => $"{each}"));
            token = (string?)page["continue"];
        }

        return (names, string.Join('\n', remarks));
    }
}
