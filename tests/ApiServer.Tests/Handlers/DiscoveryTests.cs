using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: clients discover exactly what is served, in the old and the new format.</summary>
public sealed class DiscoveryTests
{
    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Api_AskedPlainly_SaysWhereTheServerIs()
    {
        (_, JsonNode body) = await _server.SendAsync(HttpMethod.Get, "/api");
        JsonNode server = body["serverAddressByClientCIDRs"]![0]!;
        Assert.That((string?)server["serverAddress"], Is.EqualTo(_server.Admin.BaseAddress!.Authority));
        Assert.That((string?)server["clientCIDR"], Is.EqualTo("0.0.0.0/0"));
        Assert.That((string?)body["versions"]![0], Is.EqualTo("v1"));
    }

    [Test]
    public async Task Aggregated_HasTheTypeThatClientsMatch()
    {
        const string Form = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
        using HttpResponseMessage response = await GetAsync("/api", Form);
        string type = response.Content.Headers.GetValues("Content-Type").Single();
        Assert.That(type.Replace(" ", "", StringComparison.Ordinal), Is.EqualTo(Form));
        JsonNode body = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.That((string?)body["items"]![0]!["versions"]![0]!["version"], Is.EqualTo("v1"));
    }

    [TestCase("/api/v1")]
    [TestCase("/openapi/v2")]
    [TestCase("/openapi/v3")]
    [TestCase("/openapi/v3/api/v1")]
    [TestCase("/openapi/v3/apis/apps")]
    public async Task Document_ThatTheClientHas_IsNotSentAgain(string path)
    {
        using HttpResponseMessage first = await GetAsync(path, "application/json");
        Assert.That(first.StatusCode, Is.EqualTo(HttpStatusCode.OK));
        using HttpResponseMessage second = await GetAsync(path, "application/json", first.Headers.ETag);
        Assert.That(second.StatusCode, Is.EqualTo(HttpStatusCode.NotModified));
    }

    [Test]
    public async Task OpenApi_ByTheIndexsAddress_LastsForEver()
    {
        (_, JsonNode index) = await _server.SendAsync(HttpMethod.Get, "/openapi/v3");
        string url = (string)index["paths"]!["api/v1"]!["serverRelativeURL"]!;
        using HttpResponseMessage response = await GetAsync(url, "application/json");
        Assert.That(response.Headers.CacheControl!.ToString(), Does.Contain("public").And.Contain("immutable"));
        JsonNode body = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.That(body["paths"]!["/api/v1/namespaces/{namespace}/configmaps"], Is.Not.Null);
    }

    [TestCase("pods", "Pod")]
    [TestCase("secrets", "Status")]
    public async Task OpenApi_NamesWhatADeletionReturns(string resource, string kind)
    {
        (_, JsonNode body) = await _server.SendAsync(HttpMethod.Get, "/openapi/v3/api/v1");
        JsonNode delete = body["paths"]![$"/api/v1/namespaces/{{namespace}}/{resource}/{{name}}"]!["delete"]!;
        JsonNode schema = delete["responses"]!["200"]!["content"]!["application/json"]!["schema"]!;
        Assert.That((string?)schema["$ref"], Does.EndWith($".{kind}"));
    }

    [Test]
    public async Task OpenApi2_DefinesTheTokenAndSharedParameters()
    {
        (_, JsonNode body) = await _server.SendAsync(HttpMethod.Get, "/openapi/v2");
        Assert.That((string?)body["securityDefinitions"]!["BearerToken"]!["name"], Is.EqualTo("authorization"));
        string reference = (string)body["paths"]!["/api/v1/pods"]!["parameters"]![0]!["$ref"]!;
        Assert.That((string?)body["parameters"]![reference.Split('/')[^1]]!["name"], Is.EqualTo("allowWatchBookmarks"));
    }

    // HttpClient follows the redirect and gets the document from its new URL.
    [Test]
    public async Task OpenApi_ByAnOldAddress_LeadsToTheNewOne()
    {
        using HttpResponseMessage response = await GetAsync("/openapi/v3/api/v1?hash=OLD", "application/json");
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
        Assert.That(response.RequestMessage!.RequestUri!.Query, Does.Match("^[?]hash=[0-9A-F]{64}$"));
    }

    [TestCase("/openapi/v3/apis/nobody/v1")]
    [TestCase("/apis/nobody")]
    [TestCase("/apis/nobody/v1")]
    public async Task Document_OfAnUnknownGroup_IsNotThere(string path)
    {
        (int code, _) = await _server.SendAsync(HttpMethod.Get, path);
        Assert.That(code, Is.EqualTo(404));
    }

    [TestCase("/apis/nope.example/v1/things", "404 page not found\n")]
    [TestCase("/apis/apps/v9/deployments", "the server could not find the requested resource")]
    public async Task Objects_OfAnUnknownGroupOrVersion_AreNotFound(string path, string text)
    {
        (int code, JsonNode body) = await _server.SendAsync(HttpMethod.Get, path);
        Assert.That(code, Is.EqualTo(404));
        Assert.That((string?)(body as JsonObject)?["message"] ?? (string?)body, Is.EqualTo(text));
    }

    [Test]
    public async Task OpenApi_InAnUnknownForm_IsRefused()
    {
        using HttpResponseMessage response = await GetAsync("/openapi/v3", "application/yaml");
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NotAcceptable));
    }

    // tests/Compatibility checks the content with kubectl.
    [TestCase("application/com.github.proto-openapi.spec.v2@v1.0+protobuf")]
    [TestCase("application/com.github.proto-openapi.spec.v2.v1.0+protobuf")]
    public async Task OpenApi2_AskedForAsProtobuf_IsProtobuf(string type)
    {
        using HttpResponseMessage response = await GetAsync("/openapi/v2", type);
        Assert.That(response.Content.Headers.ContentType!.MediaType, Does.EndWith("+protobuf"));
    }

    [Test]
    public void Groups_ComeInUpstreamsOrder()
    {
        string[] names = [.. EveryKind.Served.All.Select(group => group.Name)];
        Assert.That(names[..4], Is.EqualTo(new[] { "", "apiregistration.k8s.io", "apps", "events.k8s.io" }));
        ServedGroup scaling = EveryKind.Served.All.Single(group => group.Name == "autoscaling");
        Assert.That(scaling.Versions.Select(version => version.Name), Is.EqualTo(new[] { "v2", "v1" }));
    }

    [Test]
    public void Groups_OfEqualPriority_AreListedByTheirApiServices_AndOddVersionsByName()
    {
        ServedGroups groups = new ServedGroups([]).With([new("a", "x", []), new("a", "w", []), new("b", "v1", [])]);
        Assert.That(groups.Versions().Select(version => version.Name), Is.EqualTo(new[] { "w", "x", "v1" }));
        Assert.That(groups.ByApiService.Select(group => group.Name), Is.EqualTo(new[] { "b", "a" }));
    }

    [Test]
    public void Versions_AreRankedByMaturityFirst()
    {
        string[] ranked = ["v10", "v2", "v1", "v11beta2", "v10beta3", "v3beta1", "v12alpha1", "v11alpha2", "foo1"];
        Assert.That(ranked.Reverse().OrderByDescending(VersionOrder.Rank), Is.EqualTo(ranked));
    }

    // Expected values: kubernetes, api/discovery.
    [TestCase("", "ConfigMap", "qFsyl6wFWjQ=")]
    [TestCase("events.k8s.io", "Event", "r2yiGXH7wu8=")]
    [TestCase("autoscaling", "HorizontalPodAutoscaler", "qwQve8ut294=")]
    [TestCase("", "Binding", "")]
    public void StorageVersionHash_IsUpstreams(string group, string kind, string hash) =>
        Assert.That(Find(group, kind).StorageVersionHash, Is.EqualTo(hash));

    [TestCase("Pod", "eviction", "policy/v1 Eviction", "create")]
    [TestCase("Pod", "exec", "v1 PodExecOptions", "create get")]
    [TestCase("Pod", "log", "v1 Pod", "get")]
    [TestCase("Node", "proxy", "v1 NodeProxyOptions", "create delete get patch update")]
    [TestCase("Namespace", "finalize", "v1 Namespace", "update")]
    [TestCase("Namespace", "status", "v1 Namespace", "get patch update")]
    [TestCase("ReplicationController", "scale", "autoscaling/v1 Scale", "get patch update")]
    [TestCase("ServiceAccount", "token", "authentication.k8s.io/v1 TokenRequest", "create")]
    public void Subresource_HasItsKindAndVerbs(string owner, string name, string kind, string verbs)
    {
        ServedSubresource found = Find("", owner).Subresources.Single(below => below.Name == name);
        Assert.That(
            ($"{found.Kind.ApiVersion} {found.Kind.Name}", string.Join(' ', found.Verbs)), Is.EqualTo((kind, verbs)));
    }

    [Test]
    public void Resource_OfWhichLittleIsServed_PromisesNoMore()
    {
        KindDescription pod = Find("", "Pod").Kind;
        var resource = new ServedResource(pod, ["get", "list"], name => name is "status" or "eviction");
        Assert.That(resource.Verbs, Is.EqualTo(new[] { "get", "list" }));
        ServedSubresource status = resource.Subresources.Single();
        Assert.That((status.Name, status.Verbs.Single()), Is.EqualTo(("status", "get")));
    }

    private static ServedResource Find(string group, string kind) => EveryKind.Served.Versions()
        .Where(version => version.Group == group).SelectMany(version => version.Resources)
        .First(resource => resource.Kind.Name == kind);

    private async Task<HttpResponseMessage> GetAsync(string path, string accept, EntityTagHeaderValue? known = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation("Accept", accept);
        if (known is not null)
        {
            request.Headers.IfNoneMatch.Add(known);
        }

        return await _server.Admin.SendAsync(request);
    }
}
