using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>Goal: nobody gets access without permission, by whatever detour.</summary>
public sealed class AccessTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase("/version", 200)]
    [TestCase("/healthz", 200)]
    [TestCase("/livez", 200)]
    [TestCase("/readyz", 200)]
    [TestCase("/versions", 403)]
    [TestCase("/api", 403)]
    [TestCase("/apis", 403)]
    [TestCase("/metrics", 403)]
    [TestCase(ConfigMaps, 403)]
    [TestCase("/api/v1/namespaces/version/configmaps/version", 403)]
    public async Task Anonymous_MaySeeHealthAndVersionOnly(string path, int code)
    {
        using HttpResponseMessage response = await _server.Anonymous.GetAsync(path);
        Assert.That((int)response.StatusCode, Is.EqualTo(code));
    }

    [Test]
    public async Task Anonymous_AsksForObjects_IsToldWhatHeMayNot()
    {
        using HttpResponseMessage response = await _server.Anonymous.GetAsync(ConfigMaps + "/a");
        JsonNode status = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.That((string?)status["message"], Is.EqualTo(
            "configmaps \"a\" is forbidden: User \"system:anonymous\" cannot get resource \"configmaps\" in API group "
            + "\"\" in the namespace \"default\""));
    }

    [Test]
    public async Task Request_ThatARoleAllows_CountsAsADecisionOfRbac()
    {
        await _server.Anonymous.GetStringAsync("/version");
        Assert.That(
            await _server.Admin.GetStringAsync("/metrics"),
            Does.Match("""_decisions_total\{decision="allowed",name="rbac",type="RBAC"} [1-9]"""));
    }

    [Test]
    public async Task Headers_OfAFrontProxy_AreIgnored()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps);
        request.Headers.Add("X-Remote-User", "admin");
        request.Headers.Add("X-Remote-Group", "system:masters");
        using HttpResponseMessage response = await _server.Anonymous.SendAsync(request);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Forbidden));
    }

    [Test]
    public async Task Token_ThatNobodyKnows_IsRefused()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/version");
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", "guess");
        using HttpResponseMessage response = await _server.Anonymous.SendAsync(request);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Unauthorized));
    }

    [TestCase("another authority")]
    [TestCase("the authority for servers")]
    [TestCase("not for clients")]
    [TestCase("ended")]
    public async Task Certificate_ThatProvesNothing_IsRefused(string error)
    {
        using var other = Authority.Create("keelson-client-ca", DateTimeOffset.Now);
        Authority signer = error switch
        {
            "another authority" => other,
            "the authority for servers" => _server.Certificates.Servers,
            _ => _server.Certificates.Clients,
        };
        string purpose = error == "not for clients" ? Authority.ServerAuthentication : Authority.ClientAuthentication;
        X509Certificate2 certificate = signer.Sign(
            new X500DistinguishedName("CN=thief, O=system:masters"),
            purpose,
            null,
            DateTimeOffset.Now,
            TimeSpan.FromMinutes(error == "ended" ? -1 : 1));
        using HttpClient client = _server.CreateClient(certificate);
        using HttpResponseMessage response = await client.GetAsync(ConfigMaps);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Unauthorized));
    }

    [Test]
    public async Task Certificate_OfAnOrdinaryUser_IsNobodysMaster()
    {
        X509Certificate2 certificate = _server.Certificates.Clients.Sign(
            new X500DistinguishedName("CN=ann, O=developers"),
            Authority.ClientAuthentication,
            null,
            DateTimeOffset.Now,
            TimeSpan.FromDays(1));
        using HttpClient client = _server.CreateClient(certificate);
        using HttpResponseMessage response = await client.GetAsync(ConfigMaps);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Forbidden));
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("User \\\"ann\\\" cannot list"));
    }

    // The server must not read the body of a request that it will refuse.
    [Test]
    public async Task Body_OfWhoMayNotWrite_IsNotWaitedFor()
    {
        Uri address = _server.Anonymous.BaseAddress!;
        using var connection = new TcpClient(address.Host, address.Port);
        await using var stream =
            new SslStream(connection.GetStream(), false, static (_, shown, _, _) => shown is not null);
        await stream.AuthenticateAsClientAsync(address.Host);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"POST {ConfigMaps} HTTP/1.1\r\nHost: {address.Host}\r\nContent-Length: 3000000\r\n\r\n"));
        var response = new byte["HTTP/1.1 403".Length];
        await stream.ReadExactlyAsync(response).AsTask().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That(Encoding.ASCII.GetString(response), Is.EqualTo("HTTP/1.1 403"));
    }
}
