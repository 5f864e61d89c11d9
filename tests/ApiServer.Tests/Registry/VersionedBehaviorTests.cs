using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: what Kubernetes changed without a new field changes here in the same version.</summary>
[TestFixture(34)]
[TestFixture(35)]
[TestFixture(36)]
public sealed class VersionedBehaviorTests(int minor)
{
    private const string Group = "versioned";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync(options => options with { EmulatedVersion = new(minor) });
        JsonNode definition = TestDefinitions.Define(Group, """
            {"text":{"type":"string","example":"ahoy","x-kubernetes-validations":[{"rule":"false"}]},
             "part":{"type":"object","x-kubernetes-validations":[{"rule":"false"}]}}
            """);
        definition.Version(1)["subresources"] = JsonNode.Parse("""{"status":{}}""");
        await _server.InstallAsync(definition);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("""{"text":"x"}""", "\"string\": ", "\"x\": ")]
    [TestCase("""{"part":{}}""", "\"object\": ", "")]
    public async Task FailedRule_ShowsTheValue_From135(string spec, string before, string after)
    {
        JsonNode refusal = await _server.ExpectAsync(
            422, HttpMethod.Post, TestDefinitions.Widgets(Group), TestDefinitions.Widget(Group, "a", spec));
        Assert.That(
            (string?)refusal["message"], Does.EndWith($"value: {(minor < 35 ? before : after)}failed rule: false"));
    }

    [Test]
    public async Task Labels_HaveTheSameErrors_InEveryVersion()
    {
        string body = $$"""{"metadata":{"name":"a","labels":{"a/b/c":"{{new string('a', 64)}}"} } }""";
        JsonNode refusal = await _server.ExpectAsync(422, HttpMethod.Post, "/api/v1/namespaces", body);
        Assert.That((string?)refusal["message"], Does.Match("a qualified name must.*63 characters"));
    }

    [Test]
    public async Task Driver_WithTokensInAttributes_GetsAWarning_From135() => Assert.That(
        await CountWarningsAsync(
            "/apis/storage.k8s.io/v1/csidrivers", """{"metadata":{"name":"a"},"spec":{"tokenRequests":[{}]}}"""),
        Is.EqualTo(minor < 35 ? 0 : 1));

    [Test]
    public async Task UnknownFormat_OfANumber_GetsAWarning_From136()
    {
        JsonNode definition = TestDefinitions.Define(
            "formats", """{"a":{"type":"integer","format":"uint32"},"b":{"type":"integer","format":"int32"}}""");
        Assert.That(await CountWarningsAsync(TestDefinitions.Path, $"{definition}"), Is.EqualTo(minor < 36 ? 0 : 1));
    }

    [Test]
    public async Task AppliedStatus_ClaimsNoLabels_From136()
    {
        async Task<int> ApplyAsync(string manager, string subresource)
        {
            JsonNode widget = JsonNode.Parse(TestDefinitions.Widget(Group, "b", "{}"))!;
            widget["metadata"]!["labels"] = new JsonObject { ["by"] = manager };
            using var body = new StringContent($"{widget}", Encoding.UTF8, "application/apply-patch+yaml");
            using HttpResponseMessage response = await _server.Admin.PatchAsync(
                $"{TestDefinitions.Widgets(Group)}/b{subresource}?fieldManager={manager}", body);
            return (int)response.StatusCode;
        }

        Assert.That(await ApplyAsync("user", ""), Is.EqualTo(201));
        Assert.That(await ApplyAsync("operator", "/status"), Is.EqualTo(minor < 36 ? 409 : 200));
    }

    [Test]
    public async Task ServiceCidr_IgnoresItsStatus_From136()
    {
        const string Ranges = "/apis/networking.k8s.io/v1/servicecidrs";
        JsonNode first = await _server.UntilAsync($"{Ranges}/kubernetes", static (code, _) => code == 200);
        Assert.That(first["status"]!["conditions"], Is.Not.Null);
        JsonNode after = await _server.ExpectAsync(200, HttpMethod.Patch, $"{Ranges}/kubernetes", "{\"status\":null}");
        Assert.That(after["status"]!["conditions"] is not null, Is.EqualTo(minor >= 36));
        first["metadata"] = new JsonObject { ["name"] = "restored" };
        JsonNode created = await _server.ExpectAsync(201, HttpMethod.Post, Ranges, $"{first}");
        Assert.That(created["status"]!["conditions"] is null, Is.EqualTo(minor >= 36));
    }

    [Test]
    public async Task Definition_KeepsAnObservedGeneration_From136()
    {
        string path = $"{TestDefinitions.Path}/widgets.{Group}.test/status?dryRun=All";
        JsonNode after =
            await _server.ExpectAsync(200, HttpMethod.Patch, path, """{"status":{"observedGeneration":1}}""");
        Assert.That(after["status"]!["observedGeneration"] is not null, Is.EqualTo(minor >= 36));
    }

    [TestCase($"{Group}.test", "\"example\":\"ahoy\"")]
    [TestCase("discovery.k8s.io", "\"required\":[\"addressType\"]")]
    public async Task OpenApi_HasThis_From136(string group, string text) => Assert.That(
        (await _server.Admin.GetStringAsync($"/openapi/v3/apis/{group}/v1")).Contains(text), Is.EqualTo(minor >= 36));

    [TestCase("/api/v1/nodes", "6.8 (arm64)")]
    [TestCase("/apis/networking.k8s.io/v1/ingressclasses", "a (default)")]
    public async Task Table_HasThisCell_From136(string path, string cell)
    {
        await _server.ExpectAsync(201, HttpMethod.Post, path, """
            {"metadata":{"name":"a","annotations":{"ingressclass.kubernetes.io/is-default-class":"true"}},
             "spec":{"controller":"example.com/a"},"status":{"nodeInfo":{"kernelVersion":"6.8","architecture":"arm64"}}}
            """);
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Add("Accept", "application/json;as=Table;g=meta.k8s.io;v=v1");
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        Assert.That((await response.Content.ReadAsStringAsync()).Contains(cell), Is.EqualTo(minor >= 36));
    }

    [Test]
    public async Task Driver_WithCapitals_GetsAWarning_From135() => Assert.That(
        await CountWarningsAsync("/apis/resource.k8s.io/v1/resourceslices", """
            {"metadata":{"name":"a"},"spec":{"driver":"GPU","allNodes":true,"pool":{"name":"p","resourceSliceCount":1}}}
            """),
        Is.EqualTo(minor >= 35 ? 1 : 0));

    private async Task<int> CountWarningsAsync(string path, string json)
    {
        using var body = new StringContent(json, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _server.Admin.PostAsync($"{path}?dryRun=All", body);
        return response.EnsureSuccessStatusCode().Headers.Warning.Count;
    }
}
