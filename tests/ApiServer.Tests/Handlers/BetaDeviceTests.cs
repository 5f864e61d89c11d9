using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: resource.k8s.io/v1beta2 shows the objects of v1, and only if it was asked for.</summary>
public sealed class BetaDeviceTests
{
    private const string Group = "/apis/resource.k8s.io";

    private TestApiServer _server = null!;

    private static IEnumerable<KindDescription> Kinds =>
        Scheme.Kinds.Where(static kind => kind is { Group: "resource.k8s.io", Plural.Length: > 0 });

    [OneTimeSetUp]
    public async Task StartServer() =>
        _server = await TestApiServer.StartAsync(static options => options with { ServesBetaDevices = true });

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCaseSource(nameof(Kinds))]
    public async Task Object_IsTheSameInBothVersions(KindDescription kind)
    {
        string objects = (kind.IsNamespaced ? "namespaces/default/" : "") + kind.Plural;
        JsonNode sent = KindSamples.Create(kind);
        sent["apiVersion"] = "resource.k8s.io/v1beta2";

        JsonNode created = await _server.ExpectAsync(201, HttpMethod.Post, $"{Group}/v1beta2/{objects}", $"{sent}");
        JsonNode stable = await _server.ExpectAsync(200, HttpMethod.Get, $"{Group}/v1/{objects}/sample");

        Assert.That((string?)stable["apiVersion"], Is.EqualTo("resource.k8s.io/v1"));
        stable["apiVersion"] = "resource.k8s.io/v1beta2";
        Assert.That(stable.ToJsonString(), Is.EqualTo(created.ToJsonString()));
        JsonNode list = await _server.ExpectAsync(200, HttpMethod.Get, $"{Group}/v1beta2/{objects}");
        Assert.That(list["items"]![0]!["spec"]!.ToJsonString(), Is.EqualTo(stable["spec"]!.ToJsonString()));
        JsonNode deleted = await _server.ExpectAsync(200, HttpMethod.Delete, $"{Group}/v1beta2/{objects}/sample");
        Assert.That((string?)deleted["kind"], Is.EqualTo(kind.Name));
        await _server.ExpectAsync(404, HttpMethod.Get, $"{Group}/v1/{objects}/sample");
    }

    [Test]
    public async Task Request_IsWarnedOfTheRemoval()
    {
        using HttpResponseMessage response = await _server.Admin.GetAsync($"{Group}/v1beta2/deviceclasses");
        Assert.That(
            response.Headers.Warning.Single().Text,
            Is.EqualTo("\"resource.k8s.io/v1beta2 DeviceClass is deprecated in v1.36+, unavailable in v1.39+\""));
    }

    [Test]
    public async Task Object_FollowsTheRulesOfV1()
    {
        JsonNode refused = await _server.ExpectAsync(
            422, HttpMethod.Post, $"{Group}/v1beta2/resourceslices", """{"metadata":{"name":"a"}}""");
        Assert.That((string?)refused["message"], Does.Contain("spec.driver: Required value"));
    }

    [Test]
    public async Task Discovery_PrefersV1_AndOpenApiNamesTheKinds()
    {
        JsonNode group = await _server.ExpectAsync(200, HttpMethod.Get, Group);
        Assert.That(
            group["versions"]!.AsArray().Select(static item => (string?)item!["version"]),
            Is.EqualTo(["v1", "v1beta2"]));
        JsonNode document = await _server.ExpectAsync(200, HttpMethod.Get, $"/openapi/v3{Group}/v1beta2");
        JsonNode schema = document["components"]!["schemas"]!["io.k8s.api.resource.v1beta2.ResourceClaim"]!;
        Assert.That((string?)schema["x-kubernetes-group-version-kind"]![0]!["version"], Is.EqualTo("v1beta2"));
    }

    [Test]
    public async Task Version_IsOffByDefault()
    {
        await using TestApiServer plain = await TestApiServer.StartAsync();
        Assert.That((await plain.SendAsync(HttpMethod.Get, $"{Group}/v1beta2/deviceclasses")).Code, Is.EqualTo(404));
        Assert.That((await plain.SendAsync(HttpMethod.Get, Group)).Body["versions"]!.AsArray(), Has.Count.EqualTo(1));
    }
}
