using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: query parameters have the same meaning as for kube-apiserver.</summary>
public sealed class RequestParameterTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase("GET", $"{ConfigMaps}?limit=-1", 200, null)]
    [TestCase("GET", $"{ConfigMaps}?timeoutSeconds=-1", 200, null)]
    [TestCase("GET", $"{ConfigMaps}?timeoutSeconds=x", 400, "timeoutSeconds: Invalid value: \"x\"")]
    [TestCase("GET", $"{ConfigMaps}?resourceVersion=-1", 400, "resourceVersion: Invalid value: \"-1\"")]
    [TestCase("GET", $"{ConfigMaps}/a?resourceVersion=x", 400, "resourceVersion: Invalid value: \"x\"")]
    [TestCase("POST", $"{ConfigMaps}?dryRun=", 422, "dryRun: Unsupported value")]
    [TestCase("POST", $"{ConfigMaps}?fieldManager=%01", 422, "fieldManager: Invalid value")]
    [TestCase("HEAD", ConfigMaps, 405, null)]
    [TestCase("GET", "/api/v1/namespaces/default/nodes", 404, null)]
    [TestCase("GET", "/api/v1/componentstatuses/etcd-0", 200, null)]
    [TestCase("GET", "/api/v1/componentstatuses/other", 404, "componentstatus \"other\" not found")]
    public async Task Request_IsUnderstoodOrToldWhy(string method, string path, int code, string? message)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = method == "POST" ? new StringContent("{}", Encoding.UTF8, "application/json") : null;
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That((int)response.StatusCode, Is.EqualTo(code), text);
        Assert.That(message is null ? "" : (string?)JsonNode.Parse(text)!["message"], Does.Contain(message ?? ""));
    }

    [TestCase(128, 201)]
    [TestCase(129, 422)]
    public async Task FieldManager_MayHaveSomeLength(int length, int code)
    {
        (int found, _) = await _server.SendAsync(
            HttpMethod.Post,
            $"{ConfigMaps}?dryRun=All&fieldManager={new string('m', length)}",
            """{"metadata":{"name":"managed"}}""");
        Assert.That(found, Is.EqualTo(code));
    }

    [Test]
    public async Task Body_WithoutAType_IsJson()
    {
        using var content = new ByteArrayContent("""{"metadata":{"name":"typeless"}}"""u8.ToArray());
        content.Headers.TryAddWithoutValidation("Content-Type", "");
        using HttpResponseMessage response =
            await _server.Admin.PostAsync(new Uri(ConfigMaps, UriKind.Relative), content);
        Assert.That((int)response.StatusCode, Is.EqualTo(201));
    }

    [Test]
    public async Task Watch_FromAVersionOfTheFuture_OpensAtOnce()
    {
        using var request =
            new HttpRequestMessage(HttpMethod.Get, $"{ConfigMaps}?watch=1&resourceVersion=999999999");
        using HttpResponseMessage response =
            await _server.Admin.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.That((int)response.StatusCode, Is.EqualTo(200));
    }

    [Test]
    public async Task Review_AskedForAsATable_IsNotAcceptable()
    {
        const string Review = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
        using var request = new HttpRequestMessage(HttpMethod.Post, Review);
        request.Content = new StringContent("{}", new MediaTypeHeaderValue("application/json"));
        request.Headers.Accept.ParseAdd("application/json;as=Table;v=v1;g=meta.k8s.io");
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        Assert.That((int)response.StatusCode, Is.EqualTo(406));
    }

    [Test]
    public async Task Pretty_BreaksLines()
    {
        using HttpResponseMessage response =
            await _server.Admin.GetAsync(new Uri("/api/v1/namespaces/default?pretty=true", UriKind.Relative));
        Assert.That(await response.Content.ReadAsStringAsync(), Does.StartWith("{\n  \"kind\": \"Namespace\",\n"));
    }
}
