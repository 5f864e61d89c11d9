using System.Text.Json;
using Keelson.Etcd;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>What HTTP asks of its callers while there are users.</summary>
internal sealed class HttpUserTests
{
    private const string Open = """{"key": "L29wZW4="}""";
    private const string Closed = """{"key": "L2Nsb3NlZA=="}""";
    private const string Quota = """{"Bytes": 1000000000}""";

    private readonly HttpClient _http = new();
    private ProtectedNode _node = null!;
    private string _ann = null!;
    private string _root = null!;

    [OneTimeSetUp]
    public async Task SetUp()
    {
        _node = await ProtectedNode.StartAsync();
        _ann = await LogInAsync("ann", "secret");
        _root = await LogInAsync("root", "root");
    }

    [OneTimeTearDown]
    public async Task TearDown()
    {
        _http.Dispose();
        await _node.DisposeAsync();
    }

    [TestCase("/v3/kv/range", Open, 400, 200, 200)]
    [TestCase("/v3/kv/range", Closed, 400, 403, 200)]
    [TestCase("/v3/auth/status", "{}", 400, 403, 200)]
    [TestCase("/config/local/quota", Quota, 403, 403, 204)]
    public async Task Request_NeedsItsUser(string path, string body, int nobody, int ann, int root) => Assert.That(
        (await SendAsync(path, body, null), await SendAsync(path, body, _ann), await SendAsync(path, body, _root)),
        Is.EqualTo((nobody, ann, root)));

    [Test]
    public async Task Variables_OfTheProcess_AreForRoot()
    {
        Assert.That(
            (await StatusAsync(""), await StatusAsync(_ann), await StatusAsync(_root)), Is.EqualTo((403, 403, 200)));

        async Task<int> StatusAsync(string token)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(_node.Node.Uri, "/debug/vars"));
            request.Headers.TryAddWithoutValidation("Authorization", token);
            using HttpResponseMessage response = await _http.SendAsync(request);
            return (int)response.StatusCode;
        }
    }

    [TestCase("/health")]
    [TestCase("/readyz")]
    [TestCase("/metrics")]
    [TestCase("/version")]
    public async Task Page_IsForEverybody(string path)
    {
        using HttpResponseMessage response = await _http.GetAsync(new Uri(_node.Node.Uri, path));
        Assert.That((int)response.StatusCode, Is.EqualTo(200));
    }

    /// <summary>The v2 API knows no users, so that it is for nobody while there are some.</summary>
    [Test]
    public async Task KeysV2_WhenUsersAreEnabled_EndsWaitsAndRefuses()
    {
        await using ProtectedNode node = await ProtectedNode.StartAsync("--enable-v2");
        await node.CallAsync(node.Root, "AuthDisable", new AuthDisableRequest());
        using HttpResponseMessage waiting = await _http.GetAsync(
            new Uri(node.Node.Uri, "/v2/keys/a?wait=true"), HttpCompletionOption.ResponseHeadersRead);
        Assert.That((int)waiting.StatusCode, Is.EqualTo(200));

        await node.CallAsync("", "AuthEnable", new AuthEnableRequest());
        Assert.That(await waiting.Content.ReadAsStringAsync(), Is.Empty);
        using HttpResponseMessage late = await _http.GetAsync(new Uri(node.Node.Uri, "/v2/keys/a"));
        Assert.That((int)late.StatusCode, Is.EqualTo(401));
    }

    private async Task<int> SendAsync(string path, string body, string? token)
    {
        using HttpResponseMessage response = await RequestAsync(path, body, token);
        return (int)response.StatusCode;
    }

    private async Task<string> LogInAsync(string name, string password)
    {
        using HttpResponseMessage response = await RequestAsync(
            "/v3/auth/authenticate", $$"""{"name": "{{name}}", "password": "{{password}}"}""", null);
        using var reply = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        return reply.RootElement.GetProperty("token").GetString()!;
    }

    private async Task<HttpResponseMessage> RequestAsync(string path, string body, string? token)
    {
        HttpMethod method = path.StartsWith("/config", StringComparison.Ordinal) ? HttpMethod.Put : HttpMethod.Post;
        using var request = new HttpRequestMessage(method, new Uri(_node.Node.Uri, path));
        request.Content = new StringContent(body);
        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", token);
        }

        return await _http.SendAsync(request);
    }
}
