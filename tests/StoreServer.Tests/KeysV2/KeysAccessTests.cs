using System.Text;
using Keelson.Etcd;
using Keelson.StoreServer.Tests.Access;

namespace Keelson.StoreServer.Tests.KeysV2;

/// <summary>While there are users, the v2 API is for root alone.</summary>
internal sealed class KeysAccessTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly HttpClient _http = new();
    private ProtectedNode _node = null!;

    [OneTimeSetUp]
    public async Task OneTimeSetUp() => _node = await ProtectedNode.StartAsync("--enable-v2");

    [OneTimeTearDown]
    public async Task OneTimeTearDown()
    {
        _http.Dispose();
        await _node.DisposeAsync();
    }

    [TestCase("PUT", "/v2/keys/a", 201)]
    [TestCase("GET", "/v2/keys/closed", 200)]
    [TestCase("GET", "/v2/keys/?recursive=true", 200)]
    [TestCase("GET", "/v2/keys/a?wait=true&waitIndex=5", 200)]
    [TestCase("DELETE", "/v2/keys/none", 404)]
    [TestCase("GET", "/v2/members", 200)]
    [TestCase("DELETE", "/v2/members/12", 404)]
    [TestCase("GET", "/v2/machines", 200)]
    [TestCase("GET", "/v2/stats/self", 200)]
    public async Task Request_IsForRootAlone(string method, string path, int status) => Assert.That(
        (await SendAsync(method, path, ""), await SendAsync(method, path, _node.Ann),
            await SendAsync(method, path, _node.Root)),
        Is.EqualTo((401, 401, status)));

    [Test]
    public async Task Wait_ThatBeganWithoutUsers_EndsWithTheFirst()
    {
        await using TestNode node = await TestNode.StartAsync("--enable-v2", "--bcrypt-cost", "4");
        using HttpResponseMessage waiting = await _http.GetAsync(
            new Uri(node.Uri, "/v2/keys/a?wait=true"), HttpCompletionOption.ResponseHeadersRead);
        await node.CallAsync(
            "/etcdserverpb.Auth/UserAdd", new AuthUserAddRequest { Name = "root", Password = "root" },
            AuthUserAddResponse.Parser);
        Assert.That(await waiting.Content.ReadAsStringAsync().WaitAsync(WaitTimeout), Is.Empty);
    }

    private async Task<int> SendAsync(string method, string path, string token)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(_node.Node.Uri, path));
        request.Headers.TryAddWithoutValidation("Authorization", token);
        if (method == "PUT")
        {
            request.Content = new StringContent("value=1", Encoding.UTF8, "application/x-www-form-urlencoded");
        }

        using HttpResponseMessage response =
            await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return (int)response.StatusCode;
    }
}
