using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Transport;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Tests.Proxying;

/// <summary>
/// Goal: an APIService's server gets its requests and knows who asks; a broken one harms nothing else.
/// </summary>
public sealed class AggregationTests : IHttpApplication<HttpContext>
{
    private const string Services = "/apis/apiregistration.k8s.io/v1/apiservices";
    private const string SilentPod = "192.0.2.8";
    private const string Trust = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication";
    private const string Resources = """
        {"groupVersion":"x/v1","resources":[{"name":"boats","kind":"Boat","namespaced":true,"verbs":["get"],
         "shortNames":["bo"]},{"name":"boats/status","kind":"Boat","verbs":["get"]},{"name":"pods/rate","kind":"R"}]}
        """;

    private const string Swagger = """
        {"paths":{
          "/apis/boats.example/v1/boats":{"parameters":[{"$ref":"#/parameters/tide"}],
           "get":{"responses":{"200":{"description":"OK","schema":{"$ref":"#/definitions/Boat"}}}}},
          "/apis/dangling.example/v1/boats":{"parameters":[{"$ref":"#/parameters/none"}]},
          "/apis/mistyped.example/v1/boats":{"get":{"responses":7}},
          "/api/v1/boats":{}},
         "parameters":{"tide":{"name":"tide","in":"query","type":"string"}},
         "definitions":{"Unused":{},"io.k8s.api.core.v1.Pod":{"type":"string"},"Boat":{"type":"object","properties":{
          "tender":{"$ref":"#/definitions/Boat"},"pod":{"$ref":"#/definitions/io.k8s.api.core.v1.Pod"}}}}}
        """;

    private readonly Authority _ca = Authority.Create("harbour", DateTimeOffset.UtcNow);
    private TestApiServer _api = null!;
    private HttpServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _api = await TestApiServer.StartAsync(options => options with { ProxyConnect = ConnectAsync });
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("yard.default.svc");
        X509Certificate2 own = _ca.Sign(
            new("CN=yard"), Authority.ServerAuthentication, names.Build(), DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        JsonNode trust = (await _api.SendAsync(HttpMethod.Get, Trust)).Body["data"]!;
        var proxies = Authority.Of(X509Certificate2.CreateFromPem((string)trust["requestheader-client-ca-file"]!));
        SslServerAuthenticationOptions Tls() => new()
        {
            ServerCertificate = own,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown is X509Certificate2 one
                && proxies.HasSigned(one, Authority.ClientAuthentication, DateTimeOffset.UtcNow)
                && (string)trust["requestheader-allowed-names"]!
                    == $"[\"{one.GetNameInfo(X509NameType.SimpleName, false)}\"]",
        };
        _server =
            new HttpServer(new HttpServerOptions { Listen = [ListenAddress.Tcp(new(IPAddress.Loopback, 0), Tls)] });
        await _server.StartAsync(this, CancellationToken.None);
        await AddServiceAsync("yard", 8443);
        await RegisterAsync("boats.example", "yard");
        await UntilAsync("boats.example", "Passed");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _api.DisposeAsync();
        await _server.DisposeAsync();
        _ca.Dispose();
    }

    [Test]
    public async Task Request_ArrivesWithItsUser_AndNothingThatTheClientClaims()
    {
        using var request =
            new HttpRequestMessage(HttpMethod.Post, "/apis/boats.example/v1/namespaces/a/boats/b%20c?x=1")
            {
                Version = HttpVersion.Version20,
                Content = new StringContent("cargo"),
            };
        request.Headers.Add("Accept", "text/x-anything");
        request.Headers.Add("Impersonate-User", "mate");
        request.Headers.Add("Impersonate-Group", "system:masters");
        request.Headers.Add("Impersonate-Extra-a%2Fb", "c");
        request.Headers.Add("X-Remote-Group", "forged");
        using HttpResponseMessage response = await _api.Admin.SendAsync(request);
        Assert.That(await response.Content.ReadAsStringAsync(), Is.EqualTo(
            "POST /apis/boats.example/v1/namespaces/a/boats/b c?x=1 cargo mate system:masters|system:authenticated c"));
    }

    [Test]
    public async Task Request_IsAuthorizedHere_AndNotRedirected()
    {
        using HttpResponseMessage refused = await _api.Anonymous.GetAsync("/apis/boats.example/v1/boats");
        (int code, _) = await _api.SendAsync(HttpMethod.Get, "/apis/boats.example/v1/moved");
        Assert.That(((int)refused.StatusCode, code), Is.EqualTo((403, 502)));
    }

    [Test]
    public void User_WithALineBreak_CannotBeNamed() =>
        Assert.That(FrontProxy.CanForward(new("mate\r\nX-Remote-Group: system:masters", [])), Is.False);

    [Test]
    public async Task Discovery_HasTheServersResources()
    {
        JsonNode version = (await DiscoverAsync("boats.example"))!["versions"]![0]!;
        Assert.That((string)version["freshness"]!, Is.EqualTo("Current"));
        Assert.That(
            version["resources"]!.AsArray().Select(static item =>
                $"{item!["resource"]} {item["shortNames"]?[0]} {item["scope"]} "
                + $"{item["subresources"]![0]!["subresource"]}"),
            Is.EqualTo(["boats bo Namespaced status", "pods  Cluster rate"]));
    }

    [Test]
    public async Task OpenApi_OfTheServer_IsListedAndPassedOn()
    {
        JsonNode index = (await _api.SendAsync(HttpMethod.Get, "/openapi/v3")).Body;
        string url = (string)index["paths"]!["apis/boats.example/v1"]!["serverRelativeURL"]!;
        Assert.That(url, Is.EqualTo("/openapi/v3/apis/boats.example/v1?hash=A1"));
        Assert.That(await _api.Admin.GetStringAsync(url), Is.EqualTo(Resources));
    }

    [Test]
    public async Task OpenApi2_HasWhatTheServerIsRegisteredFor_UnlessItIsMalformed()
    {
        foreach (string group in (string[])["dangling.example", "mistyped.example"])
        {
            await RegisterAsync(group, "yard");
            await UntilAsync(group, "Passed");
        }

        JsonNode document = (await _api.SendAsync(HttpMethod.Get, "/openapi/v2")).Body;
        Assert.That(
            document["paths"]!.AsObject().Select(static path => path.Key).Where(static path => path.Contains("boats")),
            Is.EqualTo(["/apis/boats.example/v1/boats"]));
        JsonObject schemas = document["definitions"]!.AsObject();
        Assert.That((schemas.ContainsKey("Boat"), schemas.ContainsKey("Unused")), Is.EqualTo((true, false)));
        Assert.That((string?)schemas["io.k8s.api.core.v1.Pod"]!["type"], Is.EqualTo("object"));

        using var request = new HttpRequestMessage(HttpMethod.Get, "/openapi/v2");
        request.Headers.Add("Accept", ApiServer.Handlers.OpenApi.SwaggerProtobuf.ContentType);
        using HttpResponseMessage response = await _api.Admin.SendAsync(request);
        Assert.That((await response.Content.ReadAsByteArrayAsync()).AsSpan().IndexOf("tender"u8), Is.Positive);
    }

    [Test]
    [Category("Long")]
    public async Task OpenApi_OfAServerWithASilentPod_IsListed()
    {
        await AddServiceAsync("half", 8443, $$"""{"addresses":["{{SilentPod}}"]},""");
        await RegisterAsync("half.example", "half", """ "insecureSkipTLSVerify":true """);
        await UntilAsync("half.example", "Passed");
        JsonNode index = (await _api.SendAsync(HttpMethod.Get, "/openapi/v3")).Body;
        Assert.That(index["paths"]!["apis/half.example/v1"], Is.Not.Null);
    }

    [TestCase("absent", null, "ServiceNotFound")]
    [TestCase("empty", 0, "EndpointsNotFound")]
    [TestCase("closed", 1, "FailedDiscoveryCheck")]
    [TestCase("impostor", 8443, "FailedDiscoveryCheck", TestName = "A certificate for another name")]
    public async Task BrokenServer_IsUnavailableAndStale_UntilItsAPIServiceGoes(string name, int? port, string reason)
    {
        string group = $"{name}.example";
        if (port is not null)
        {
            await AddServiceAsync(name, port.Value);
        }

        await RegisterAsync(group, name);
        await UntilAsync(group, reason);
        Assert.That((await _api.SendAsync(HttpMethod.Get, $"/apis/{group}/v1/boats")).Code, Is.EqualTo(503));
        Assert.That((string)(await DiscoverAsync(group))!["versions"]![0]!["freshness"]!, Is.EqualTo("Stale"));

        await _api.SendAsync(HttpMethod.Delete, $"{Services}/v1.{group}");

        await UntilAsync(async () => await DiscoverAsync(group) is null);
        Assert.That((await _api.SendAsync(HttpMethod.Get, $"/apis/{group}/v1/boats")).Code, Is.EqualTo(404));
    }

    [Test]
    public async Task Service_ThatComesLater_IsFound()
    {
        await RegisterAsync("late.example", "late", """ "insecureSkipTLSVerify":true """);
        await UntilAsync("late.example", "ServiceNotFound");
        await AddServiceAsync("late", 8443);
        await UntilAsync("late.example", "Passed");
    }

    [Test]
    public async Task OwnGroup_IsListedAsLocal_AndCannotBeTakenOver()
    {
        await UntilAsync("apps", "Local");
        await _api.SendAsync(HttpMethod.Delete, $"{Services}/v1.apps");
        await RegisterAsync("apps", "absent");
        await RegisterAsync("after.example", "absent");
        await UntilAsync("after.example", "ServiceNotFound");
        Assert.That((await _api.SendAsync(HttpMethod.Get, "/apis/apps/v1/deployments")).Code, Is.EqualTo(200));
    }

    HttpContext IHttpApplication<HttpContext>.CreateContext(IFeatureCollection contextFeatures) =>
        new DefaultHttpContext(contextFeatures);

    void IHttpApplication<HttpContext>.DisposeContext(HttpContext context, Exception? exception)
    {
    }

    async Task IHttpApplication<HttpContext>.ProcessRequestAsync(HttpContext context)
    {
        HttpRequest got = context.Request;
        if (got.Path.Value!.EndsWith("/moved", StringComparison.Ordinal))
        {
            context.Response.Redirect("/api/v1/secrets");
            return;
        }

        if (got.Path.Value == "/openapi/v3")
        {
            await context.Response.WriteAsync("""
                {"paths":{"apis/boats.example/v1":{"serverRelativeURL":"/api/v1/secrets?hash=A1"},
                 "apis/half.example/v1":{"serverRelativeURL":"/"}}}
                """);
            return;
        }

        using var body = new StreamReader(got.Body);
        await context.Response.WriteAsync(got.Path.Value.EndsWith("/v1", StringComparison.Ordinal) ? Resources
            : got.Path.Value == "/openapi/v2" ? Swagger
            : $"{got.Method} {got.Path.Value}{got.QueryString} {await body.ReadToEndAsync()} "
                + $"{got.Headers["X-Remote-User"]} {string.Join('|', got.Headers["X-Remote-Group"].ToArray())} "
                + $"{got.Headers["X-Remote-Extra-a%2Fb"]}");
    }

    private static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(25));
        while (!await isSo())
        {
            await Task.Delay(10, timeout.Token);
        }
    }

    private Task UntilAsync(string group, string reason) => UntilAsync(async () => reason ==
        (string?)(await _api.SendAsync(HttpMethod.Get, $"{Services}/v1.{group}"))
            .Body["status"]!["conditions"]?[0]!["reason"]);

    /// <summary>Whatever address is dialled leads to the test's server, but for port 1 and the silent pod.</summary>
    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        if (context.DnsEndPoint.Port == 1)
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        if (context.DnsEndPoint.Host == SilentPod)
        {
            await Task.Delay(Timeout.Infinite, cancellation);
        }

        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(_server.EndPoints[0], cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>With the port 0, it has no endpoints.</summary>
    private async Task AddServiceAsync(string name, int port, string otherEndpoints = "")
    {
        await _api.SendAsync(HttpMethod.Post, "/api/v1/namespaces/default/services", $$"""
            {"metadata":{"name":"{{name}}"},"spec":{"ports":[{"name":"tls","port":443}] } }
            """);
        if (port != 0)
        {
            await _api.SendAsync(
                HttpMethod.Post, "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", $$"""
                {"metadata":{"name":"{{name}}-1","labels":{"kubernetes.io/service-name":"{{name}}"} },
                 "addressType":"IPv4",
                 "ports":[{"name":"tls","port":{{port}} }],"endpoints":[{{otherEndpoints}}{"addresses":["192.0.2.7"]}]}
                """);
        }
    }

    private async Task RegisterAsync(string group, string service, string? trust = null)
    {
        byte[] bundle = Encoding.ASCII.GetBytes(_ca.Certificate.ExportCertificatePem());
        trust ??= $"\"caBundle\":\"{Convert.ToBase64String(bundle)}\"";
        (int code, _) = await _api.SendAsync(HttpMethod.Post, Services, $$"""
            {"metadata":{"name":"v1.{{group}}"},"spec":{"group":"{{group}}","version":"v1","groupPriorityMinimum":9,
             "versionPriority":9,{{trust}},"service":{"namespace":"default","name":"{{service}}"} } }
            """);
        Assert.That(code, Is.EqualTo(201));
    }

    private async Task<JsonNode?> DiscoverAsync(string group)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/apis") { Version = HttpVersion.Version20 };
        request.Headers.Add("Accept", "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList");
        using HttpResponseMessage response = await _api.Admin.SendAsync(request);
        return (await TestApiServer.ReadAsync(response))["items"]!.AsArray()
            .SingleOrDefault(item => (string)item!["metadata"]!["name"]! == group);
    }
}
