using System.Buffers.Text;
using System.IO.Compression;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Tests.Proxying;

/// <summary>Goal: requests reach the pod or service that they name, and no other address.</summary>
public sealed class PodProxyTests
{
    private const string Space = "/api/v1/namespaces/default";
    private const string Web = $"{Space}/pods/web/proxy";

    private TestPods _pods = null!;
    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _pods = new TestPods();
        string tokens = Path.GetTempFileName();
        await File.WriteAllTextAsync(tokens, "secret,mate,1,system:masters\n");
        _server = await TestApiServer.StartAsync(
            options => options with { TokenFile = tokens, ProxyConnect = _pods.ConnectAsync });
        File.Delete(tokens);
        await _pods.StartAsync(_server);
        await CreateAsync("serviceaccounts", """{"metadata":{"name":"default"}}""");
        await CreatePodAsync("web", "192.0.2.1", """{"containerPort":8080},{"name":"admin","containerPort":9090}""");
        await CreatePodAsync("bare", "2001:db8::2", "");
        await CreatePodAsync("inward", "127.0.0.1", "");
        await CreateAsync("services", """
            {"metadata":{"name":"shop"},"spec":{"ports":[{"name":"http","port":80},{"name":"tls","port":443}]}}
            """);
        await CreateAsync("endpoints", $$"""
            {"metadata":{"name":"shop"},"subsets":[{"ports":[{"name":"http","port":8080},{"name":"tls","port":8443}],
             "addresses":[{{Address("192.0.2.1", "web")}},{{Address("192.0.2.9", "web")}}]}]}
            """);
        await CreateEndpointsAsync("plain", Address("192.0.2.1", "web"));
        await CreateEndpointsAsync("forged", Address("192.0.2.9", "web"));
        await CreateEndpointsAsync("foreign", Address("192.0.2.1", "web", "kube-system"));
        await CreateEndpointsAsync("orphan", Address("192.0.2.1", "gone"));
        await CreateEndpointsAsync("manual", """{"ip":"192.0.2.1"}""");
        await CreateAsync("endpoints", """{"metadata":{"name":"empty"}}""");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        await _pods.DisposeAsync();
    }

    [TestCase("pods/web", "192.0.2.1:8080")]
    [TestCase("pods/web:81", "192.0.2.1:81")]
    [TestCase("pods/http:web:admin", "192.0.2.1:9090")]
    [TestCase("pods/bare", "[2001:db8::2]:80")]
    [TestCase("pods/https:bare:", "[2001:db8::2]:443")]
    [TestCase("services/shop:http", "192.0.2.1:8080")]
    [TestCase("services/shop:80", "192.0.2.1:8080")]
    [TestCase("services/https:shop:443", "192.0.2.1:8443")]
    [TestCase("services/plain", "192.0.2.1:7070")]
    public async Task Name_LeadsToAddressAndPort(string name, string expected)
    {
        _pods.Response = http => http.Response.WriteAsync($"{_pods.TargetOf(http)}{http.Connection.ClientCertificate}");
        Assert.That(await _server.Admin.GetStringAsync(At($"{Space}/{name}/proxy/")), Is.EqualTo(expected));
    }

    [TestCase("pods/inward", 400, "address not allowed")]
    [TestCase("pods/ftp:web:21", 400, "invalid pod request \"ftp:web:21\"")]
    [TestCase("pods/web:70000", 400, "invalid pod request \"web:70000\"")]
    [TestCase("pods/gone:80", 404, "pods \"gone\" not found")]
    [TestCase("pods/web:1", 503, "error trying to reach service: Connection refused (192.0.2.1:1)")]
    [TestCase("services/:80", 400, "invalid service request \":80\"")]
    [TestCase("services/gone:80", 404, "services \"gone\" not found")]
    [TestCase("services/gone", 404, "endpoints \"gone\" not found")]
    [TestCase("services/shop:81", 503, "no service port 81 found for service \"shop\"")]
    [TestCase("services/shop:ftp", 503, "no endpoints available for service \"shop:ftp\"")]
    [TestCase("services/empty:http", 503, "no endpoints available for service \"empty\"")]
    [TestCase("services/forged", 503, "no endpoints available for service \"forged\"")]
    [TestCase("services/foreign", 503, "no endpoints available for service \"foreign\"")]
    [TestCase("services/orphan", 503, "no endpoints available for service \"orphan\"")]
    [TestCase("services/manual", 503, "no endpoints available for service \"manual\"")]
    public async Task WrongName_IsRefused(string name, int code, string message)
    {
        var response = await _server.SendAsync(HttpMethod.Get, $"{Space}/{name}/proxy/");
        Assert.That((response.Code, (string?)response.Body["message"]), Is.EqualTo((code, message)));
    }

    [Test]
    public async Task Request_PassesWithoutWhoSentIt(
        [Values("GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS")] string method, [Values(1, 2)] int version)
    {
        _pods.Response = static async http =>
        {
            using var reader = new StreamReader(http.Request.Body);
            http.Response.Headers.AccessControlAllowOrigin = "*";
            await http.Response.WriteAsync($"{http.Request.Method} "
                + $"{http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget} "
                + $"{await reader.ReadToEndAsync()} {string.Join(' ', http.Request.Headers.Keys.Order())}");
        };
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{Web}/a%2Fb//%2541?timeout=x&watch=1");
        request.Version = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20;
        request.Content = new StringContent("cargo");
        request.Headers.Add("Authorization", "Bearer secret");
        request.Headers.Add("Impersonate-User", "captain");
        request.Headers.Add("Impersonate-Group", "system:masters");
        request.Headers.Add("Cookie", "a=b");
        using HttpResponseMessage response = await _server.Anonymous.SendAsync(request);
        Assert.That(
            await response.Content.ReadAsStringAsync(),
            Is.EqualTo($"{method} /a%2Fb//%2541?timeout=x&watch=1 cargo "
                + "Content-Length Content-Type Cookie Host X-Forwarded-For X-Forwarded-Uri"));
        Assert.That(response.Headers.Contains("Access-Control-Allow-Origin"), Is.False);
    }

    [TestCase("GET", $"{Web}/?a=b")]
    [TestCase("HEAD", $"{Web}/?a=b")]
    [TestCase("POST", "")]
    public async Task RootWithoutASlash_IsRedirectedForReaders(string method, string expected)
    {
        _pods.Response = static http => http.Response.WriteAsync(http.Request.Path);
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{Web}?a=b");
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        Assert.That(response.RequestMessage!.RequestUri!.PathAndQuery.EndsWith("/?a=b", StringComparison.Ordinal)
            ? response.RequestMessage.RequestUri.PathAndQuery
            : $"{response.Headers.Location}", Is.EqualTo(expected));
    }

    [Test]
    public async Task Page_HasItsLinksRewritten([Values] bool isCompressed)
    {
        _pods.Response = async http =>
        {
            using var page = new MemoryStream();
            await using (Stream writer = isCompressed ? new GZipStream(page, CompressionMode.Compress) : page)
            {
                await writer.WriteAsync("""<a href="/next">test</a>"""u8.ToArray());
            }

            http.Response.ContentType = "text/html; charset=utf-8";
            http.Response.Headers.ContentEncoding = isCompressed ? "gzip" : null;
            http.Response.ContentLength = page.ToArray().Length;
            await http.Response.Body.WriteAsync(page.ToArray());
        };
        Assert.That(
            await _server.Admin.GetStringAsync(At($"{Web}/")), Is.EqualTo($"""<a href="{Web}/next">test</a>"""));
    }

    [Test]
    public async Task Response_ComesPieceByPiece_AndABreakIsNoEnd([Values("text/plain", "text/html")] string type)
    {
        var hasCome = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _pods.Response = async http =>
        {
            http.Response.ContentType = type;
            await http.Response.WriteAsync("first\n");
            await hasCome.Task.WaitAsync(http.RequestAborted);
            http.Abort();
        };
        using var reader = new StreamReader(await _server.Admin.GetStreamAsync(At($"{Web}/")));
        Assert.That(await reader.ReadLineAsync(), Is.EqualTo("first"));
        hasCome.SetResult();
        await Assert.ThatAsync(() => reader.ReadLineAsync(), Throws.InstanceOf<IOException>());
    }

    [Test]
    public async Task WebSocket_Passes_WithoutTheToken()
    {
        _pods.Response = static async http =>
        {
            using WebSocket socket = await WebSocketHandshake.AcceptAsync(http, "chat");
            byte[] word = new byte[4];
            await socket.ReceiveAsync(word, http.RequestAborted);
            string seen = $" {http.Request.Headers.SecWebSocketProtocol} {http.Request.Headers.Origin}";
            byte[] response = [.. word, .. Encoding.ASCII.GetBytes(seen + http.Request.QueryString)];
            await socket.SendAsync(response, WebSocketMessageType.Text, true, http.RequestAborted);
        };
        using var client = new ClientWebSocket();
        client.Options.AddSubProtocol($"base64url.bearer.authorization.k8s.io.{Base64Url.EncodeToString("secret"u8)}");
        client.Options.AddSubProtocol("chat");
        client.Options.SetRequestHeader("Origin", "home");
        var place = new Uri($"wss://{_server.Anonymous.BaseAddress!.Authority}{Web}?room=1");
        await client.ConnectAsync(place, _server.Anonymous, CancellationToken.None);
        await client.SendAsync("ahoy"u8.ToArray(), WebSocketMessageType.Text, true, CancellationToken.None);
        byte[] block = new byte[200];
        WebSocketReceiveResult read = await client.ReceiveAsync(block, CancellationToken.None);
        Assert.That(Encoding.ASCII.GetString(block, 0, read.Count), Is.EqualTo("ahoy chat home?room=1"));
    }

    private static Uri At(string path) => new(path, UriKind.Relative);

    private static string Address(string address, string pod, string space = "default") =>
        $$"""{"ip":"{{address}}","targetRef":{"kind":"Pod","namespace":"{{space}}","name":"{{pod}}"} }""";

    private async Task CreateAsync(string resource, string json)
    {
        var response = await _server.SendAsync(HttpMethod.Post, $"{Space}/{resource}", json);
        Assert.That(response.Code, Is.EqualTo(201), response.Body.ToJsonString());
    }

    private Task CreateEndpointsAsync(string name, string address) => CreateAsync(
        "endpoints",
        $$"""{"metadata":{"name":"{{name}}"},"subsets":[{"ports":[{"port":7070}],"addresses":[{{address}}]}]}""");

    private async Task CreatePodAsync(string name, string address, string ports)
    {
        string pod = $$"""
            {"metadata":{"name":"{{name}}"},"spec":{"containers":[{"name":"a","image":"a","ports":[{{ports}}]}]} }
            """;
        await CreateAsync("pods", pod);
        var created = await _server.SendAsync(HttpMethod.Get, $"{Space}/pods/{name}");
        created.Body["status"]!["podIP"] = address;
        var response = await _server.SendAsync(
            HttpMethod.Put, $"{Space}/pods/{name}/status", created.Body.ToJsonString());
        Assert.That(response.Code, Is.EqualTo(200), response.Body.ToJsonString());
    }
}
