using System.Text;
using System.Text.Json.Nodes;
using Keelson.Etcd;
using static Keelson.ApiServer.Tests.Extensions.TestDefinitions;

namespace Keelson.ApiServer.Tests.Extensions;

/// <summary>Goal: what was stored under an earlier schema, or by kube-apiserver, keeps working.</summary>
public sealed class SchemaChangeTests
{
    private const string Embedded =
        """ "type":"object","x-kubernetes-preserve-unknown-fields":true,"x-kubernetes-embedded-resource":true """;

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task MalformedEmbeddedMetadata_IsDroppedIfStored_AndRefusedIfSent()
    {
        const string Spec = """{"t":{"metadata":{"labels":{"v":2},"name":"kept"},"kind":7}}""";
        await _server.InstallAsync(Define("embedded", $$"""{"t":{ {{Embedded}} } }"""));
        await PutAsync("embedded.test/widgets/default/a", Widget("embedded", "a", Spec));
        JsonNode stored = await _server.GetAsync($"{Widgets("embedded")}/a");
        Assert.That(stored["spec"]!.ToJsonString(), Is.EqualTo("""{"t":{"metadata":{"name":"kept"}}}"""));
        JsonNode error =
            await _server.ExpectAsync(400, HttpMethod.Post, Widgets("embedded"), Widget("embedded", "b", Spec));
        Assert.That(
            (string?)error["message"],
            Does.Contain("spec.t.metadata: Invalid value: {")
                .And.Contain("the number 2"));
    }

    [Test]
    public async Task Default_LosesUnknownEmbeddedMetadata()
    {
        await _server.InstallAsync(Define("pruned", $$"""
            {"t":{ {{Embedded}},"default":{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","size":1} } } }
            """));
        JsonNode made = await _server.ExpectAsync(201, HttpMethod.Post, Widgets("pruned"), Widget("pruned", "a", "{}"));
        Assert.That(made["spec"]!["t"]!["metadata"]!.ToJsonString(), Is.EqualTo("""{"name":"p"}"""));
    }

    [Test]
    public async Task DefaultOfTheStorageVersion_IsAddedOnReading()
    {
        await _server.InstallAsync(Define("late", """{"size":{"type":"integer","default":1}}""", "{}"));
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("late", "v2"), Widget("late", "a", "{}", "v2"));
        Assert.That((int?)(await _server.GetAsync($"{Widgets("late")}/a"))["spec"]!["size"], Is.EqualTo(1));
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{TestDefinitions.Path}/widgets.late.test", """
            [{"op":"replace","value":2,
              "path":"/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/size/default"}]
            """);
        await _server.UntilAsync($"{Widgets("late")}/a", static (_, body) => (int?)body["spec"]?["size"] == 2);
    }

    [Test]
    public async Task KeyedList_ThatIsOnlyReordered_MayStayInvalid()
    {
        await _server.InstallAsync(Define("keyed", """
            {"l":{"type":"array","maxItems":1,"x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["id"],
              "items":{"type":"object","required":["id"],"properties":{"id":{"type":"integer"}}}}}
            """));
        await PutAsync("keyed.test/widgets/default/a", """
            {"apiVersion":"keyed.test/v1","metadata":{"name":"a","namespace":"default","uid":"1"},
             "spec":{"l":[{"id":1},{"id":2}]}}
            """);
        string path = $"{Widgets("keyed")}/a";
        await _server.ExpectAsync(422, HttpMethod.Patch, path, """{"spec":{"l":[{"id":3},{"id":1}]}}""");
        await _server.ExpectAsync(200, HttpMethod.Patch, path, """{"spec":{"l":[{"id":2},{"id":1}]}}""");
    }

    [Test]
    public async Task Definition_AsKubernetesStoresIt_KeepsAllItsParts()
    {
        await PutAsync("apiextensions.k8s.io/customresourcedefinitions/widgets.beta.test", """
            {"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1beta1",
             "metadata":{"name":"widgets.beta.test","uid":"1","generation":1},"status":{"storedVersions":["v1"]},
             "spec":{"group":"beta.test","scope":"Namespaced","names":{"plural":"widgets","kind":"Widget"},
              "version":"v1","versions":[{"name":"v1","served":true,"storage":true}],"preserveUnknownFields":false,
              "validation":{"openAPIV3Schema":{"required":["spec"]}},"subresources":{"status":{}},
              "additionalPrinterColumns":[{"name":"Size","type":"string","JSONPath":".spec.size"}],
              "conversion":{"strategy":"Webhook","webhookClientConfig":{"url":"https://127.0.0.1:1"},
               "conversionReviewVersions":["v1"]}}}
            """);
        JsonNode definition = await _server.UntilAsync(
            $"{TestDefinitions.Path}/widgets.beta.test",
            static (_, body) => ReasonOf(body, "NonStructuralSchema") == "Violations");
        Assert.That(
            definition.Version(1).ToJsonString(),
            Does.Contain("\"required\"").And.Contain("\"status\":{}").And.Contain("\"jsonPath\":\".spec.size\""));
        Assert.That(
            definition["spec"]!["conversion"]!["webhook"]!.ToJsonString(),
            Is.EqualTo("""{"clientConfig":{"url":"https://127.0.0.1:1"},"conversionReviewVersions":["v1"]}"""));
    }

    private async Task PutAsync(string key, string value) => await _server.Store.PutAsync(
        new PutCommand(Encoding.UTF8.GetBytes($"/registry/{key}"), Encoding.UTF8.GetBytes(value)), default);
}
