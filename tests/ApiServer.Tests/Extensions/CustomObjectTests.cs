using System.Text.Json.Nodes;
using static Keelson.ApiServer.Tests.Extensions.TestDefinitions;

namespace Keelson.ApiServer.Tests.Extensions;

/// <summary>Goal: objects of custom kinds follow today's schema, whenever and by whom they were stored.</summary>
public sealed class CustomObjectTests
{
    private const string Color = """{"color":{"type":"string"},"old":{"type":"string"}}""";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Object_StoredUnderAnOlderSchema_IsReadAndSelectedByTheNewOne()
    {
        await _server.InstallAsync(Define("aged", Color));
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("aged"), Widget("aged", "a", """{"old":"x"}"""));
        JsonNode next = Define("aged", """{"color":{"type":"string","default":"red"}}""");
        next.Version(1)["selectableFields"] = JsonNode.Parse("""[{"jsonPath":".spec.color"}]""");
        await _server.ExpectAsync(
            200, HttpMethod.Patch, $"{TestDefinitions.Path}/widgets.aged.test", next.ToJsonString());

        JsonNode list = await _server.GetAsync($"{Widgets("aged")}?fieldSelector=spec.color%3Dred");
        Assert.That(list["items"]![0]!["spec"]!.ToJsonString(), Is.EqualTo("""{"color":"red"}"""));
        Assert.That((string?)list["items"]![0]!["kind"], Is.EqualTo("Widget"));
        JsonNode labelled =
            await _server.ExpectAsync(
                200, HttpMethod.Patch, $"{Widgets("aged")}/a", """{"metadata":{"labels":{"a":"b"}}}""");
        Assert.That((int?)labelled["metadata"]!["generation"], Is.EqualTo(1));
    }

    [Test]
    public async Task Watch_ByAField_SeesObjectsComeAndGo_AndEndsWithTheDefinitionsChange()
    {
        JsonNode definition = Define("seen", Color);
        definition.Version(1)["selectableFields"] = JsonNode.Parse("""[{"jsonPath":".spec.color"}]""");
        await _server.InstallAsync(definition);
        JsonNode made = await _server.ExpectAsync(201, HttpMethod.Post, Widgets("seen"), Widget("seen", "a", "{}"));
        Task<string[]> watch = await _server.WatchAsync(
            $"{Widgets("seen")}?fieldSelector=spec.color%3Dred&resourceVersion={made["metadata"]!["resourceVersion"]}");
        foreach (string color in new[] { "red", "blue", "green" })
        {
            await _server.ExpectAsync(
                200, HttpMethod.Patch, $"{Widgets("seen")}/a", $$"""{"spec":{"color":"{{color}}"} }""");
        }

        await _server.ExpectAsync(
            200, HttpMethod.Patch, $"{TestDefinitions.Path}/widgets.seen.test",
            """{"spec":{"names":{"shortNames":["w"]}}}""");
        Assert.That(await watch, Is.EqualTo(new[] { """ADDED a {"color":"red"}""", """DELETED a {"color":"red"}""" }));
    }

    [Test]
    public async Task Write_OfTheSameContentSpelledOtherwise_ChangesNothing()
    {
        JsonNode definition = Define("same", "{}");
        definition.Version(1)["schema"]!["openAPIV3Schema"] = JsonNode.Parse(Open);
        await _server.InstallAsync(definition);
        JsonNode made = await _server.ExpectAsync(201, HttpMethod.Post, Widgets("same"), """
            {"shape":"round","apiVersion":"same.test/v1","kind":"Widget","metadata":{"name":"a"},"b":1.0,"a":[1e2,0.50]}
            """);
        JsonNode again = await _server.ExpectAsync(
            200, HttpMethod.Patch, $"{Widgets("same")}/a", """{"a":[100,5e-1],"b":1}""");
        Assert.That(again.ToJsonString(), Is.EqualTo(made.ToJsonString()));
        Assert.That(made.ToJsonString(), Does.EndWith("""},"a":[100,0.5],"b":1,"shape":"round"}"""));
        Assert.That(made["metadata"]!["shape"], Is.Null);
    }

    [Test]
    public async Task Object_ThatKubernetesStored_InAVersionThatIsNotServed_IsServedInTheOthers()
    {
        JsonNode definition = Define("taken", Color, """{"color":{"type":"string"}}""");
        definition.Version(1)["served"] = false;
        await _server.InstallAsync(definition);
        await _server.Store.PutAsync(
            new("/registry/taken.test/widgets/default/a"u8.ToArray(), """
                {"apiVersion":"taken.test/v1","kind":"Widget","metadata":{"name":"a","namespace":"default","uid":"u"},
                 "spec":{"color":"red","old":"x"}}
                """u8.ToArray()),
            default);
        JsonNode found = await _server.GetAsync($"{Widgets("taken", "v2")}/a");
        Assert.That(
            ((string?)found["apiVersion"], found["spec"]!.ToJsonString()),
            Is.EqualTo(("taken.test/v2", """{"color":"red"}""")));
        await _server.ExpectAsync(404, HttpMethod.Get, $"{Widgets("taken")}/a");
    }

    [Test]
    public async Task Client_ThatPrefersProtobuf_GetsJson_ButMetadataInProtobuf()
    {
        const string Protobuf = "application/vnd.kubernetes.protobuf";
        await _server.InstallAsync(Define("wire", Color));
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("wire"), Widget("wire", "a", "{}"));
        async Task<string?> ChooseAsync(string accept)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, Widgets("wire"));
            request.Headers.TryAddWithoutValidation("Accept", accept);
            using HttpResponseMessage response = await _server.Admin.SendAsync(request);
            return response.EnsureSuccessStatusCode().Content.Headers.ContentType?.MediaType;
        }

        Assert.That(await ChooseAsync($"{Protobuf},application/json"), Is.EqualTo("application/json"));
        Assert.That(
            await ChooseAsync($"{Protobuf};as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"), Is.EqualTo(Protobuf));
    }
}
