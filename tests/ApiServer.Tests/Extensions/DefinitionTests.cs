using System.Text.Json.Nodes;
using Keelson.ApiServer.Extensions.CustomResources;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Base.Identity;
using Microsoft.Extensions.Logging.Abstractions;
using static Keelson.ApiServer.Tests.Extensions.TestDefinitions;

namespace Keelson.ApiServer.Tests.Extensions;

/// <summary>Goal: a kind is served from the moment its definition says so, and leaves nothing behind.</summary>
[Category("Long")]
public sealed class DefinitionTests
{
    private const string Size = """{"size":{"type":"integer"}}""";
    private const string Services = "/apis/apiregistration.k8s.io/v1/apiservices";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Kind_ThatIsEstablished_IsServedAtOnce_ByEveryServer()
    {
        await using TestApiServer other = await TestApiServer.StartAsync(store: _server.Store);
        foreach (string group in Enumerable.Range(0, 10).Select(static number => $"soon{number}"))
        {
            await _server.InstallAsync(Define(group, Size));
            await other.ExpectAsync(201, HttpMethod.Post, Widgets(group), Widget(group, "a", "{}"));
            await _server.GetAsync($"/apis/{group}.test/v1");
        }

        await using TestApiServer late = await TestApiServer.StartAsync(store: _server.Store);
        Assert.That(NamesIn(await late.GetAsync(Widgets("soon9"))), Is.EqualTo(new[] { "a" }));
    }

    [Test]
    public async Task Conditions_ShowTheInstallationAndTheDeletion()
    {
        string path = $"{TestDefinitions.Path}?fieldSelector=metadata.name%3Dwidgets.life.test";
        string start = (string)(await _server.GetAsync(path))["metadata"]!["resourceVersion"]!;
        using var events = new StreamReader(
            await _server.Admin.GetStreamAsync($"{path}&watch=1&timeoutSeconds=30&resourceVersion={start}"));
        async Task<string?> NextAsync(string condition) =>
            ReasonOf(JsonNode.Parse((await events.ReadLineAsync())!)!["object"]!, condition);
        JsonNode definition = Define("life", Size);
        definition["metadata"]!["finalizers"] = new JsonArray("a.b/c");
        await _server.InstallAsync(definition);
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{TestDefinitions.Path}/widgets.life.test");

        Assert.That(await NextAsync("Established"), Is.Null);
        Assert.That(await NextAsync("Established"), Is.EqualTo("Installing"));
        Assert.That(await NextAsync("Established"), Is.EqualTo("InitialNamesAccepted"));
        Assert.That(await NextAsync("Terminating"), Is.EqualTo("InstanceDeletionPending"));
        Assert.That(await NextAsync("Terminating"), Is.EqualTo("InstanceDeletionInProgress"));
        Assert.That(await NextAsync("Terminating"), Is.EqualTo("InstanceDeletionCompleted"));
    }

    [Test]
    public async Task Default_OfAnEmbeddedResource_LosesUnknownMetadata()
    {
        JsonNode definition = Define("inner", """
            {"pod":{"type":"object","x-kubernetes-embedded-resource":true,"x-kubernetes-preserve-unknown-fields":true,
              "default":{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","odd":1}}}}
            """);
        JsonNode made = await _server.ExpectAsync(
            201, HttpMethod.Post, $"{TestDefinitions.Path}?dryRun=All", definition.ToJsonString());
        Assert.That(made.Version(1).ToJsonString(), Does.Contain("""
            "metadata":{"name":"a"}
            """));
    }

    [Test]
    public async Task Name_ThatAnotherKindHas_IsAcceptedWhenThatOneGoes()
    {
        await _server.InstallAsync(Define("clash", Size));
        JsonNode second = Define("clash", Size);
        (second["metadata"]!["name"], second["spec"]!["names"]!["plural"]) = ("others.clash.test", "others");
        await _server.ExpectAsync(201, HttpMethod.Post, TestDefinitions.Path, second.ToJsonString());
        string path = $"{TestDefinitions.Path}/others.clash.test";
        await _server.UntilAsync(path, static (_, body) => ReasonOf(body, "NamesAccepted") == "ListKindConflict");
        await _server.ExpectAsync(404, HttpMethod.Get, "/apis/clash.test/v1/others");

        await _server.ExpectAsync(200, HttpMethod.Delete, $"{TestDefinitions.Path}/widgets.clash.test");
        await _server.UntilAsync(path, static (_, body) => ReasonOf(body, "Established") == "InitialNamesAccepted");
        await _server.GetAsync("/apis/clash.test/v1/others");
    }

    [Test]
    public async Task Deletion_WaitsForFinalizers_RefusesNewObjects_AndTellsWatchesEverything()
    {
        string path = $"{TestDefinitions.Path}/widgets.gone.test";
        await _server.InstallAsync(Define("gone", Size));
        await _server.UntilAsync($"{Services}/v1.gone.test", static (code, _) => code == 200);
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("gone"), Widget("gone", "a", "{}"));
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("gone"), Widget("gone", "b", "{}"));
        JsonNode held = await _server.ExpectAsync(
            200, HttpMethod.Patch, $"{Widgets("gone")}/b", """{"metadata":{"finalizers":["a.b/c"]}}""");
        Task<string[]> watch =
            await _server.WatchAsync($"{Widgets("gone")}?resourceVersion={held["metadata"]!["resourceVersion"]}");

        await _server.ExpectAsync(200, HttpMethod.Delete, path);
        JsonNode refusal = await _server.ExpectAsync(403, HttpMethod.Post, Widgets("gone"), Widget("gone", "c", "{}"));
        Assert.That((string?)refusal["message"], Does.EndWith("while custom resource definition is terminating"));
        await _server.UntilAsync(
            $"{Widgets("gone")}/b", static (_, b) => b["metadata"]!["deletionTimestamp"] is not null);
        await _server.GetAsync(path);
        Assert.That(
            (await _server.GetAsync("/apis/gone.test/v1"))["resources"]![0]!["verbs"]!.ToJsonString(),
            Is.EqualTo("""["delete","deletecollection","get","list","watch"]"""));

        await _server.ExpectAsync(
            200, HttpMethod.Patch, $"{Widgets("gone")}/b", """{"metadata":{"finalizers":null}}""");
        Assert.That(await watch, Is.EquivalentTo(new[] { "DELETED a {}", "MODIFIED b {}", "DELETED b {}" }));
        await _server.ExpectAsync(404, HttpMethod.Get, path);
        await _server.UntilAsync($"{Services}/v1.gone.test", static (code, _) => code == 404);
    }

    [Test]
    public async Task Objects_CreatedWhileTheirDefinitionGoes_DoNotReturnWithTheNextOne()
    {
        await _server.InstallAsync(Define("race", Size));
        async Task CreateAsync(int writer)
        {
            int number = 0;
            while ((await _server.SendAsync(
                HttpMethod.Post, Widgets("race"), Widget("race", $"w{writer}-{number++}", "{}"))).Code == 201)
            {
            }
        }

        Task writers = Task.WhenAll(Enumerable.Range(0, 8).Select(CreateAsync));
        await _server.UntilAsync($"{Widgets("race")}/w0-3", static (code, _) => code == 200);
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{TestDefinitions.Path}/widgets.race.test");
        await writers;
        await _server.UntilAsync($"{TestDefinitions.Path}/widgets.race.test", static (code, _) => code == 404);
        await _server.InstallAsync(Define("race", Size));
        Assert.That(NamesIn(await _server.GetAsync(Widgets("race"))), Is.Empty);
    }

    [Test]
    public async Task Cleanup_ByAServerThatLags_SparesTheObjectsOfTheNextDefinition()
    {
        string path = $"{TestDefinitions.Path}/widgets.late.test";
        string widget = $"{Widgets("late")}/a";
        await _server.InstallAsync(Define("late", Size));
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("late"), Widget("late", "a", "{}"));
        await _server.ExpectAsync(200, HttpMethod.Patch, widget, """{"metadata":{"finalizers":["a.b/c"]}}""");
        await _server.ExpectAsync(200, HttpMethod.Delete, path);
        await _server.UntilAsync(
            path, static (_, body) => ReasonOf(body, "Terminating") == "InstanceDeletionInProgress");
        DefinitionCleaner lagging = await CreateFrozenCleanerAsync();

        await _server.ExpectAsync(200, HttpMethod.Patch, widget, """{"metadata":{"finalizers":null}}""");
        await _server.UntilAsync(path, static (code, _) => code == 404);
        await _server.InstallAsync(Define("late", Size));
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("late"), Widget("late", "a", "{}"));
        await lagging.CleanAllAsync(CancellationToken.None);
        await _server.GetAsync(widget);
    }

    [Test]
    public async Task Definition_OfABuiltInResource_NeitherServesNorDeletesIt()
    {
        const string Name = "apiservices.apiregistration.k8s.io";
        JsonNode definition = Define("x", Size);
        definition["metadata"] = JsonNode.Parse($$"""
            {"name":"{{Name}}","annotations":{"api-approved.kubernetes.io":"unapproved"} }
            """);
        (definition["spec"]!["group"], definition["spec"]!["names"]!["plural"]) =
            ("apiregistration.k8s.io", "apiservices");
        await _server.InstallAsync(definition);
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{TestDefinitions.Path}/{Name}");
        await _server.UntilAsync($"{TestDefinitions.Path}/{Name}", static (code, _) => code == 404);
        Assert.That((string?)(await _server.GetAsync($"{Services}/v1.apps"))["kind"], Is.EqualTo("APIService"));
    }

    [Test]
    public async Task Schema_IsPublished_WithItsTexts_AndFollowsAChange()
    {
        const string Name = "test.told.v1.Widget";
        await _server.InstallAsync(
            Define("told", """{"size":{"type":"integer","description":"How big.","nullable":true,"default":1}}"""));
        async Task<string> FindUrlAsync(string path) =>
            (string)(await _server.GetAsync("/openapi/v3"))["paths"]![path]!["serverRelativeURL"]!;
        static string SizeIn(JsonNode? all) =>
            all![Name]!["properties"]!["spec"]!["properties"]!["size"]!.ToJsonString();
        (string first, string builtIn) = (await FindUrlAsync("apis/told.test/v1"), await FindUrlAsync("api/v1"));
        JsonNode document = await _server.GetAsync(first);
        Assert.That(
            SizeIn(document["components"]!["schemas"]),
            Is.EqualTo("""{"default":1,"description":"How big.","nullable":true,"type":"integer"}"""));
        Assert.That(document.ToJsonString(), Does.Not.Contain("strategic-merge-patch"));
        Assert.That(
            SizeIn((await _server.GetAsync("/openapi/v2"))["definitions"]), Is.EqualTo(
                """{"description":"How big."}"""));

        await _server.ExpectAsync(200, HttpMethod.Patch, $"{TestDefinitions.Path}/widgets.told.test", """
            [{"op":"replace","value":"New.",
              "path":"/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/size/description"}]
            """);
        Assert.That(await FindUrlAsync("apis/told.test/v1"), Is.Not.EqualTo(first));
        Assert.That(await FindUrlAsync("api/v1"), Is.EqualTo(builtIn));
        Assert.That(SizeIn((await _server.GetAsync("/openapi/v2"))["definitions"]), Does.Contain("New."));
    }

    [Test]
    public async Task Kind_IsDescribed_AsGeneratorsOfClientsNeedIt()
    {
        const string Types = """{"anyOf":[{"type":"integer"},{"type":"string"}]}""";
        await _server.InstallAsync(
            Define("x-y", """{"port":{"x-kubernetes-int-or-string":true,"anyOf":[{"pattern":"a"}]}}"""));
        JsonNode document = await _server.GetAsync("/openapi/v3/apis/x-y.test/v1");
        JsonNode list = document["paths"]!["/apis/x-y.test/v1/widgets"]!["get"]!;
        Assert.That((string?)list["operationId"], Is.EqualTo("listXYTestV1WidgetForAllNamespaces"));
        Assert.That(list["responses"]!["200"]!["content"]!.ToJsonString(), Does.Not.Contain("protobuf"));
        JsonNode spec = document["components"]!["schemas"]!["test.x-y.v1.Widget"]!["properties"]!["spec"]!;
        Assert.That(spec["properties"]!["port"]!["allOf"]![0]!.ToJsonString(), Is.EqualTo(Types));

        using var request = new HttpRequestMessage(HttpMethod.Get, "/apis");
        request.Headers.Add("Accept", "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList");
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        Assert.That(
            await response.Content.ReadAsStringAsync(),
            Does.Contain("""{"group":"x-y.test","version":"v1","kind":"Widget"}"""));
    }

    [Test]
    public async Task Operations_OfACustomKind_HaveUpstreamsParametersAndTypes()
    {
        JsonNode definition = Define("ops", Size);
        definition.Version(1)["selectableFields"] = JsonNode.Parse("""[{"jsonPath":".spec.size"}]""");
        await _server.InstallAsync(definition);
        JsonNode document = await _server.GetAsync("/openapi/v3/apis/ops.test/v1");
        JsonNode path = document["paths"]!["/apis/ops.test/v1/namespaces/{namespace}/widgets/{name}"]!;
        static string NamesOf(JsonNode? owner) =>
            string.Join(' ', owner!["parameters"]!.AsArray().Select(static parameter => parameter!["name"]));
        Assert.That((NamesOf(path), NamesOf(path["get"])), Is.EqualTo(("name namespace pretty", "resourceVersion")));
        Assert.That(
            path["put"]!["requestBody"]!["content"]!.AsObject().Select(static type => type.Key),
            Is.EqualTo(new[] { "application/json", "application/yaml" }));
        JsonNode list = document["components"]!["schemas"]!["test.ops.v1.WidgetList"]!;
        Assert.That((string?)list["x-kubernetes-selectable-fields"]![0]!["fieldPath"], Is.EqualTo("spec.size"));
    }

    [Test]
    public async Task Watch_FromAVersion_IgnoresAContinueToken_AndNamesTheMatchThatItSupports()
    {
        string watch = $"{TestDefinitions.Path}?watch=1&timeoutSeconds=1";
        using HttpResponseMessage response = await _server.Admin.GetAsync(
            $"{watch}&resourceVersion=1&continue=x", HttpCompletionOption.ResponseHeadersRead);
        Assert.That((int)response.StatusCode, Is.EqualTo(200));
        await _server.ExpectAsync(422, HttpMethod.Get, $"{watch}&continue=x");
        JsonNode refusal = await _server.ExpectAsync(422, HttpMethod.Get, $"{watch}&resourceVersionMatch=Exact");
        Assert.That((string?)refusal["message"], Does.Contain("supported values: \"NotOlderThan\""));
    }

    [Test]
    [Category("Long")]
    public async Task Schemas_ThatAreHugeDeepOrCircular_AreAnsweredExactly()
    {
        static string Many(int count) =>
            $"{{{string.Join(',', Enumerable.Range(0, count).Select(Field))}}}";
        static string Field(int number) => $$"""  "f{{number}}":{"type":"string"}""";
        static string With(string spec) =>
            Define("bad", "{}").ToJsonString().Replace("{}", spec, StringComparison.Ordinal);
        static string Deep(int depth) => string.Concat(Enumerable.Repeat("""{"type":"array","items":""", depth))
            + """{"type":"string"}""" + new string('}', depth);
        async Task<string> RefuseAsync(int code, string spec) => (string)(await _server.ExpectAsync(
            code, HttpMethod.Post, TestDefinitions.Path, With(spec)))["message"]!;

        Assert.That(await RefuseAsync(413, Many(120_000)), Does.Contain("limit is 3145728"));
        Assert.That(await RefuseAsync(413, Many(100_000)), Does.Contain("exceeds the store's size limit"));
        Assert.That(await RefuseAsync(422, """{"me":{"$ref":"#"}}"""), Does.EndWith("$ref is not supported"));
        Assert.That(await RefuseAsync(400, $$"""{"a":{{Deep(5000)}} }"""), Does.Contain("depth"));
        await _server.ExpectAsync(
            201, HttpMethod.Post, $"{TestDefinitions.Path}?dryRun=All", With($$"""{"a":{{Deep(900)}} }"""));
    }

    /// <summary>The cleaner of a server that has read the present definitions and hears of no changes.</summary>
    private async Task<DefinitionCleaner> CreateFrozenCleanerAsync()
    {
        TimeProvider time = TimeProvider.System;
        var kinds = new KindCatalog(KindTable.Create(time));
        using var meter = new System.Diagnostics.Metrics.Meter("test");
        var services = new DefinitionServices(
            new ObjectStorage(_server.Store, time), kinds, time, NullLogger.Instance)
        {
            Webhooks = null!,
            Random = new RandomNames(null),
            Meter = meter,
        };
        var catalog = new DefinitionCatalog(services);
        using var stop = new CancellationTokenSource();
        catalog.Changed += stop.Cancel;
        await catalog.BeginAsync(new Revision(1), CancellationToken.None);
        await catalog.RunAsync(stop.Token);
        Assert.That(catalog.All.Any(static definition => definition.IsDeleted), Is.True);
        return new DefinitionCleaner(catalog, services, recorder: null);
    }
}
