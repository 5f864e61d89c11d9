using System.Buffers.Text;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using Keelson.ApiServer.Handlers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Tests.Proxying;

/// <summary>Goal: what clients ask of a node reaches it, and its response reaches them in their protocol.</summary>
public sealed class NodeRequestTests
{
    private const string Pod = "/api/v1/namespaces/default/pods/sloop";
    private const string ProtocolHeader = "Sec-WebSocket-Protocol";
    private const string TokenProtocol = "base64url.bearer.authorization.k8s.io.";

    private TestApiServer _server = null!;
    private TestNodeAgent _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        string tokens = Path.GetTempFileName();
        await File.WriteAllTextAsync(tokens, "secret,mate,1,system:masters\n");
        _server = await TestApiServer.StartAsync(options => options with { TokenFile = tokens });
        File.Delete(tokens);
        _node = new TestNodeAgent(_server);
        await _node.StartAsync("pier");
        await _server.SendAsync(
            HttpMethod.Post, "/api/v1/namespaces/default/serviceaccounts", """{"metadata":{"name":"default"}}""");
        await _server.SendAsync(
            HttpMethod.Post,
            "/api/v1/namespaces/default/pods",
            """{"metadata":{"name":"sloop"},"spec":{"nodeName":"pier","containers":[{"name":"a","image":"a"}]}}""");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        await _server.DisposeAsync();
    }

    [TestCase("GET", "", "GET /logs/a b?x=1 text/plain  ")]
    [TestCase("PUT", "cargo", "PUT /logs/a b?x=1 text/plain  cargo")]
    [TestCase("HEAD", "", "")]
    public async Task Proxy_PassesTheRequestWithoutCredentials_AndTheResponse(
        string method, string body, string expected)
    {
        _node.Response = static async http =>
        {
            HttpRequest got = http.Request;
            using var reader = new StreamReader(got.Body);
            http.Response.StatusCode = StatusCodes.Status201Created;
            http.Response.Headers.Location = "/logs/";
            await http.Response.WriteAsync($"{got.Method} {got.Path.Value}{got.QueryString} {got.Headers.Accept} "
                + $"{got.Headers.Authorization} {await reader.ReadToEndAsync()}");
        };
        using var request = new HttpRequestMessage(new HttpMethod(method), "/api/v1/nodes/pier/proxy/logs/a%20b?x=1")
        {
            Version = HttpVersion.Version20,
            Content = body.Length > 0 ? new StringContent(body) : null,
        };
        request.Headers.Add("Authorization", "Bearer secret");
        request.Headers.Add("Accept", "text/plain");
        using HttpResponseMessage response = await _server.Anonymous.SendAsync(request);
        Assert.That(await response.Content.ReadAsStringAsync(), Is.EqualTo(expected));
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Created));
        Assert.That(response.Headers.Location!.ToString(), Is.EqualTo("/api/v1/nodes/pier/proxy/logs/"));
    }

    [TestCase("/api/v1/nodes/pier:1/proxy/", 400, "address not allowed")]
    [TestCase("/api/v1/nodes/ftp:pier:1/proxy/", 400, "invalid node request")]
    [TestCase("/api/v1/nodes/pier:port/proxy/", 400, "invalid node request")]
    [TestCase($"{Pod}/exec?command=ls&stdout=true", 400, "Upgrade request required")]
    [TestCase($"{Pod}/log?stream=Stderr", 422, "stream: Forbidden: may not be specified")]
    public async Task WrongRequest_IsRefused(string path, int code, string message)
    {
        var response = await _server.SendAsync(HttpMethod.Get, path);
        Assert.That(response.Code, Is.EqualTo(code));
        Assert.That((string?)response.Body["message"], Does.Contain(message));
    }

    [TestCase("10.0.0.1", true)]
    [TestCase("fd00::1", true)]
    [TestCase("169.254.0.1", false)]
    [TestCase("::ffff:127.0.0.1", false)]
    [TestCase("::", false)]
    public void OtherPorts_AreReachedOnlyBeyondThisMachineAndLink(string address, bool isAllowed) =>
        Assert.That(ProxiedName.IsAllowed(IPAddress.Parse(address)), Is.EqualTo(isAllowed));

    [TestCase("binary.k8s.io", "day 1")]
    [TestCase("base64.binary.k8s.io", "ZGF5IDE=")]
    public async Task Log_OverAWebSocket_BeginsWithAnEmptyMessage(string protocol, string expected)
    {
        _node.Response = static http => http.Response.WriteAsync("day 1");
        using WebSocket socket = await OpenAsync("log", protocol);
        Assert.That(await ReadAsync(socket), Is.EqualTo(["", expected]));
    }

    [Test]
    public void WebSocket_WithAnUnknownToken_IsRefused() => Assert.That(
        () => OpenAsync("log", "binary.k8s.io", "guess"),
        Throws.TypeOf<WebSocketException>().With.Message.Contain("401"));

    [Test]
    public async Task PortForward_InATunnel_IsSpdyForTheNode()
    {
        _node.Response = static async http =>
        {
            http.Response.Headers.Upgrade = http.Request.Headers.Upgrade;
            http.Response.Headers["X-Stream-Protocol-Version"] = http.Request.Headers["X-Stream-Protocol-Version"];
            await using Stream stream = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
            byte[] word = new byte[4];
            await stream.ReadExactlyAsync(word);
            await stream.WriteAsync((byte[])[.. word, .. Encoding.ASCII.GetBytes($" {http.Request.Headers.Upgrade}")]);
        };
        using WebSocket socket = await OpenAsync("portforward", "SPDY/3.1+portforward.k8s.io");
        await socket.SendAsync("ahoy"u8.ToArray(), WebSocketMessageType.Binary, true, CancellationToken.None);
        Assert.That(string.Concat(await ReadAsync(socket)), Is.EqualTo("ahoy SPDY/3.1"));
    }

    [Test]
    public async Task Exec_EscapesSemicolons_AsAKubeletNeedsIt()
    {
        string query = "";
        _node.Response = http => http.Response.WriteAsync(query = $"{http.Request.QueryString}");
        using WebSocket socket = await OpenAsync("exec?command=a%3Bb&stdout=true", "v5.channel.k8s.io");
        await ReadAsync(socket);
        Assert.That(query, Does.EndWith("command=a%3Bb"));
    }

    [Test]
    public async Task Exec_WhoseNodeBreaksOff_IsNoSuccess()
    {
        _node.Response = static async http =>
        {
            http.Response.Headers.Upgrade = http.Request.Headers.Upgrade;
            await using Stream stream = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        };
        using WebSocket socket = await OpenAsync("exec?command=ls&stdout=true", "v5.channel.k8s.io");
        Assert.That((await ReadAsync(socket))[^1], Does.StartWith("\u0003").And.Contain("\"Failure\""));
    }

    private static async Task<List<string>> ReadAsync(WebSocket socket)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        List<string> messages = [];
        byte[] block = new byte[4096];
        while (await socket.ReceiveAsync(block.AsMemory(), late.Token)
            is { MessageType: not WebSocketMessageType.Close } read)
        {
            messages.Add(Encoding.UTF8.GetString(block, 0, read.Count));
        }

        return messages;
    }

    /// <summary>By hand, because .NET's client refuses a slash in the name of a protocol.</summary>
    private async Task<WebSocket> OpenAsync(string part, string protocol, string token = "secret")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Pod}/{part}");
        request.Headers.Add("Connection", "Upgrade");
        request.Headers.Add("Upgrade", "websocket");
        request.Headers.Add("Sec-WebSocket-Key", Convert.ToBase64String(new byte[16]));
        request.Headers.Add(
            ProtocolHeader, [TokenProtocol + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(token)), protocol]);
        HttpResponseMessage response =
            await _server.Anonymous.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        if (response.StatusCode != HttpStatusCode.SwitchingProtocols)
        {
            throw new WebSocketException($"refused with {(int)response.StatusCode}");
        }

        Assert.That(response.Headers.GetValues(ProtocolHeader), Is.EqualTo([protocol]));
        return WebSocket.CreateFromStream(await response.Content.ReadAsStreamAsync(), new WebSocketCreationOptions());
    }
}
