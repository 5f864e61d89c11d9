using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: what kube-apiserver inherits from Go's libraries holds here too.</summary>
public sealed class GoDefaultsTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Protobuf = "application/vnd.kubernetes.protobuf";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/api/v1/namespaces/absent")]
    [TestCase("/api/v1/namespaces/default")]
    [TestCase("/api/v1/namespaces")]
    [TestCase("/apis/apps/v1")]
    public async Task Json_EndsItsLine(string path) => Assert.That(await GetAsync(path, "*/*"), Does.EndWith("}\n"));

    [Test]
    public async Task Discovery_HasAllEncodings([Values("/api", "/apis", "/apis/apps", "/api/v1")] string path)
    {
        Assert.That(await GetAsync(path, "application/yaml"), Does.Match("(?m)^kind: API"));
        Assert.That(await GetAsync(path, Protobuf), Does.StartWith("k8s\0"));
        Assert.That(await GetAsync($"{path}?pretty=true", "*/*"), Does.StartWith("{\n"));
    }

    [Test]
    public async Task OpenApiExtensions_AreBlockYaml() => Assert.That(
        await GetAsync("/openapi/v2", "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"),
        Does.Contain("- group: apps\n"));

    [Test]
    public async Task ConfigMap_ThatDoublesAsJson_IsStored()
    {
        string quotes = string.Concat(Enumerable.Repeat("\\\"", 1_040_000));
        JsonNode made = await _server.ExpectAsync(
            201, HttpMethod.Post, ConfigMaps, $$$"""{"metadata":{"name":"quotes"},"data":{"a":"{{{quotes}}}"}}""");
        JsonNode same = await _server.ExpectAsync(200, HttpMethod.Patch, $"{ConfigMaps}/quotes", "{}");
        Assert.That((string?)same["data"]!["a"], Has.Length.EqualTo(1_040_000));
        Assert.That(same["metadata"]!.ToJsonString(), Is.EqualTo(made["metadata"]!.ToJsonString()));
    }

    [Test]
    public async Task Yaml_MayBeAsDeepAsJson()
    {
        string yaml = $"metadata: {{name: deep}}\nother: {new string('[', 900)}{new string(']', 900)}";
        using var body = new StringContent(yaml, Encoding.UTF8, "application/yaml");
        using HttpResponseMessage response = await _server.Admin.PostAsync(ConfigMaps, body);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Created));
    }

    [Test]
    public async Task OptionalTime_ThatIsZero_IsNotOmitted()
    {
        const string Leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
        JsonNode made = await _server.ExpectAsync(201, HttpMethod.Post, Leases, """
            {"metadata":{"name":"a"},"spec":{"acquireTime":null,"renewTime":"0001-01-01T00:00:00.000000Z"}}
            """);
        Assert.That(made["spec"]!.ToJsonString(), Is.EqualTo("""{"renewTime":null}"""));
        Assert.That(await GetAsync($"{Leases}/a", Protobuf), Does.Contain("\u0012\u0002\"\0"), "an empty field 4");
    }

    [Test]
    public async Task CustomObject_WithoutItsNamespace_HasNoPath()
    {
        await _server.InstallAsync(TestDefinitions.Define("scoped", "{}"));
        await _server.ExpectAsync(404, HttpMethod.Post, "/apis/scoped.test/v1/widgets", "{}");
        await _server.ExpectAsync(404, HttpMethod.Delete, "/apis/scoped.test/v1/widgets");
    }

    [Test]
    public async Task Headers_MayBeMany_AndNeedNotBeUtf8()
    {
        string groups =
            string.Concat(Enumerable.Range(0, 500).Select(static item => $"Impersonate-Group: g{item}\r\n"));
        await using Stream connection = await _server.ConnectAsync();
        await connection.WriteAsync(Encoding.Latin1.GetBytes(
            $"GET /api HTTP/1.1\r\nHost: a\r\nUser-Agent: caf\u00e9\r\nImpersonate-User: ann\r\n{groups}\r\n"));
        using var response = new StreamReader(connection);
        Assert.That(await response.ReadLineAsync(), Is.EqualTo("HTTP/1.1 200 OK"));
    }

    private async Task<string> GetAsync(string path, string accept)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation("Accept", accept);
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        return Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync());
    }
}
