using System.Net;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Processes;
using Keelson.Rpc;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Http;

/// <summary>
/// The bodies and status codes are those that etcd 3.5.16 returned for the same requests, with the additions of 3.6.
/// </summary>
internal sealed class HttpSurfaceTests
{
    private readonly HttpClient _http = new();
    private TestNode _node = null!;

    [OneTimeSetUp]
    public async Task OneTimeSetUp() => _node = await TestNode.StartAsync();

    [OneTimeTearDown]
    public async Task OneTimeTearDown()
    {
        _http.Dispose();
        await _node.DisposeAsync();
    }

    [TestCase("/health", 200, "{\"health\":\"true\",\"reason\":\"\"}")]
    [TestCase("/health?serializable=true&exclude=NOSPACE", 200, "{\"health\":\"true\",\"reason\":\"\"}")]
    [TestCase("/livez", 200, "ok\n")]
    [TestCase("/livez?verbose", 200, "[+]serializable_read ok\nok\n")]
    [TestCase("/readyz", 200, "ok\n")]
    [TestCase(
        "/readyz?verbose&exclude=non_learner", 200,
        "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\nok\n")]
    [TestCase("/readyz/linearizable_read", 200, "ok\n")]
    [TestCase("/readyz/nosuch", 404, "404 page not found\n")]
    [TestCase("/nope", 404, "404 page not found\n")]
    [TestCase("/v2/keys", 404, "404 page not found\n")]
    [TestCase("/version", 200, "{\"etcdserver\":\"3.6.14\",\"etcdcluster\":\"3.6.0\",\"storage\":\"3.6.0\"}")]
    public async Task Get_Answers(string path, int status, string body)
    {
        using HttpResponseMessage response = await _http.GetAsync(new Uri(_node.Uri, path));
        Assert.Multiple(async () =>
        {
            Assert.That((int)response.StatusCode, Is.EqualTo(status));
            Assert.That(await response.Content.ReadAsStringAsync(), Is.EqualTo(body));
        });
    }

    [TestCase("/health")]
    [TestCase("/version")]
    public async Task Post_IsNotAllowed(string path)
    {
        using HttpResponseMessage response = await _http.PostAsync(new Uri(_node.Uri, path), null);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.MethodNotAllowed));
    }

    [TestCase("/health", "HEAD", 200)]
    [TestCase("/health", "OPTIONS", 200)]
    [TestCase("/readyz", "HEAD", 200)]
    [TestCase("/readyz", "PATCH", 405)]
    [TestCase("/version", "HEAD", 200)]
    [TestCase("/debug/vars", "GET", 200)]
    [TestCase("/metrics", "HEAD", 200)]
    [TestCase("/metrics", "POST", 200)]
    [TestCase("/nope", "HEAD", 404)]
    public async Task Method_IsAllowedWhereEtcdOrALoadBalancerNeedsIt(string path, string method, int status)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(_node.Uri, path));
        using HttpResponseMessage response = await _http.SendAsync(request);
        Assert.That((int)response.StatusCode, Is.EqualTo(status));
        Assert.That(response.Content.Headers.Allow, Is.EqualTo(status == 405 ? new[] { "GET" } : []));
    }

    /// <summary>Clients of former releases, which call what is not there, are told so.</summary>
    [TestCase("/v3alpha/kv/range")]
    [TestCase("/v2/keys/a")]
    public async Task Post_ToAnUnknownPath_IsNotFound(string path)
    {
        using HttpResponseMessage response = await _http.PostAsync(new Uri(_node.Uri, path), null);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
    }

    [Test]
    public async Task Metrics_AfterAFailedCall_CountItUnderItsCode()
    {
        await _node.SendBytesAsync("/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = 7 }.ToByteArray());
        ScrapeText scrape = ScrapeText.Parse(await _http.GetStringAsync(new Uri(_node.Uri, "/metrics")));
        const string Labels = "grpc_method=\"LeaseRevoke\",grpc_service=\"etcdserverpb.Lease\",grpc_type=\"unary\"}";
        Assert.Multiple(() =>
        {
            Assert.That(scrape.Samples["grpc_server_handled_total{grpc_code=\"NotFound\"," + Labels], Is.EqualTo(1));
            Assert.That(scrape.Samples["grpc_server_handled_total{grpc_code=\"OK\"," + Labels], Is.Zero);
            Assert.That(scrape.Samples.Keys, Has.Some.Contains("status=\"success\""));
            Assert.That(scrape.Samples.Keys, Has.Some.Contains("status=\"error\""));
        });
    }

    [TestCase("/config/local/log", "{\"Level\":\"DEBUG\"}", 400, "{\"message\":\"the log belongs to")]
    [TestCase("/config/local/log", "{\"Level\":\"loud\"}", 400, "{\"message\":\"Invalid log level loud\"}")]
    [TestCase("/config/local/log", "{}", 400, "{\"message\":\"Invalid log level \"}")]
    [TestCase("/config/local/log", "level", 400, "{\"message\":\"Invalid json body\"}")]
    [TestCase("/config/local/quota", "{\"Bytes\":\"much\"}", 400, "{\"message\":\"expected {")]
    [TestCase("/config/local/quota", "{\"bytes\":0}", 204, "")]
    public async Task Put_OfASetting_Answers(string path, string body, int status, string reply)
    {
        using var content = new StringContent(body);
        using HttpResponseMessage response = await _http.PutAsync(new Uri(_node.Uri, path), content);
        Assert.That(((int)response.StatusCode, System.Text.RegularExpressions.Regex.Unescape(
            await response.Content.ReadAsStringAsync())), Is.EqualTo((status, reply)).Using<(int, string)>(
            static (left, right) => left.Item1 == right.Item1
                && left.Item2.StartsWith(right.Item2, StringComparison.Ordinal)));
    }

    [Test]
    public async Task Quota_ThatChanges_CountsFromThenOn()
    {
        await using TestNode node = await TestNode.StartAsync("--quota-backend-bytes", "1");
        byte[] put = new PutRequest { Key = ByteString.CopyFromUtf8("a") }.ToByteArray();
        Assert.That(await node.SendBytesAsync("/etcdserverpb.KV/Put", put), Is.EqualTo(EtcdErrors.NoSpace));
        using var content = new StringContent("{\"Bytes\": 1000000000}");
        using HttpResponseMessage response = await _http.PutAsync(new Uri(node.Uri, "/config/local/quota"), content);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NoContent));
        StatusResponse status = await node.CallAsync(
            "/etcdserverpb.Maintenance/Status", new StatusRequest(), StatusResponse.Parser);
        Assert.That(status.DbSizeQuota, Is.EqualTo(1_000_000_000));
        await node.CallAsync(
            "/etcdserverpb.Maintenance/Alarm",
            new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = status.Header.MemberId,
                Alarm = AlarmType.Nospace,
            },
            AlarmResponse.Parser);
        Assert.That(await node.SendBytesAsync("/etcdserverpb.KV/Put", put), Is.EqualTo(RpcStatus.OK));
    }

    [Test]
    public async Task Metrics_AfterCalls_CountThem()
    {
        await _node.CallAsync("/etcdserverpb.Maintenance/Status", new StatusRequest(), StatusResponse.Parser);
        ScrapeText scrape = ScrapeText.Parse(await _http.GetStringAsync(new Uri(_node.Uri, "/metrics")));
        const string Labels = "grpc_method=\"Status\",grpc_service=\"etcdserverpb.Maintenance\",grpc_type=\"unary\"}";
        Assert.Multiple(() =>
        {
            Assert.That(scrape.Samples["grpc_server_started_total{" + Labels], Is.GreaterThan(0));
            Assert.That(
                scrape.Samples["grpc_server_handled_total{grpc_code=\"OK\"," + Labels], Is.GreaterThan(0));
            Assert.That(scrape.Samples["etcd_server_has_leader"], Is.EqualTo(1));
            Assert.That(scrape.Samples.Keys, Has.One.StartsWith("etcd_network_known_peers{"));
            Assert.That(scrape.Samples["etcd_server_version{server_version=\"3.6.14\"}"], Is.EqualTo(1));
            Assert.That(scrape.Samples["etcd_cluster_version{cluster_version=\"3.6\"}"], Is.EqualTo(1));
            Assert.That(scrape.Samples["etcd_server_quota_backend_bytes"], Is.EqualTo(2147483648));
        });
    }

    [Test]
    public async Task Alarm_Corrupt_MakesReadyzFailAndWritesRefused()
    {
        await using TestNode node = await TestNode.StartAsync();
        await node.CallAsync(
            "/etcdserverpb.Maintenance/Alarm",
            new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Activate,
                MemberID = 1,
                Alarm = AlarmType.Corrupt,
            },
            AlarmResponse.Parser);
        using HttpResponseMessage ready = await _http.GetAsync(new Uri(node.Uri, "/readyz"));
        using HttpResponseMessage health = await _http.GetAsync(new Uri(node.Uri, "/health"));
        Assert.Multiple(async () =>
        {
            Assert.That(ready.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
            Assert.That(
                await ready.Content.ReadAsStringAsync(),
                Does.StartWith("[-]data_corruption failed: alarm activated: CORRUPT\n"));
            Assert.That(
                await health.Content.ReadAsStringAsync(),
                Is.EqualTo("{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}"));
            byte[] key = [0x0A, 0x01, 0x61];
            Assert.That(await node.SendBytesAsync("/etcdserverpb.KV/Put", key), Is.EqualTo(EtcdErrors.Corrupt));
            // Reads do not go through the log, and etcd still serves them.
            Assert.That(await node.SendBytesAsync("/etcdserverpb.KV/Range", key), Is.EqualTo(RpcStatus.OK));
        });
    }

    /// <summary>They are often open to everybody on the machine, without a certificate.</summary>
    [TestCase("PUT", "/v2/keys/a")]
    [TestCase("POST", "/v3/kv/put")]
    [TestCase("PUT", "/config/local/quota")]
    [RetryOnTakenPort]
    public async Task MetricsUrl_ForRequestsAboutData_DoesNotAnswer(string method, string path)
    {
        var url = new Uri($"http://127.0.0.1:{LoopbackPort.FindFree()}");
        await using TestNode node = await TestNode.StartAsync(
            "--enable-v2", "--listen-metrics-urls", url.OriginalString);
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(url, path));
        using HttpResponseMessage refused = await _http.SendAsync(request);
        Assert.That(refused.StatusCode, Is.EqualTo(HttpStatusCode.NotFound));
        Assert.That(await _http.GetStringAsync(new Uri(url, "/health")), Does.Contain("true"));
        using var question = new HttpRequestMessage(HttpMethod.Options, new Uri(url, "/health"));
        using HttpResponseMessage response = await _http.SendAsync(question);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK), "load balancers ask so, too");
        Assert.That(await _http.GetStringAsync(new Uri(node.Uri, "/v2/keys/")), Does.Not.Contain("nodes"));
    }

    /// <summary>A browser sends such a request without asking first, so the write itself must be refused.</summary>
    [TestCase("", "http://site.example", null, ExpectedResult = false)]
    [TestCase("", "null", null, ExpectedResult = false)]
    [TestCase("", "http://rebound.example:2379", "rebound.example:2379", ExpectedResult = false)]
    [TestCase("", "http://localhost:2379", "localhost:2379", ExpectedResult = true)]
    [TestCase("", "http://127.0.0.1:2379", "127.0.0.1:2379", ExpectedResult = true)]
    [TestCase("", null, "store.example:2379", ExpectedResult = true)]
    [TestCase("http://a", "http://site.example", null, ExpectedResult = false)]
    [TestCase("http://site.example", "http://site.example", null, ExpectedResult = true)]
    [TestCase("*", "http://site.example", null, ExpectedResult = true)]
    public async Task<bool> WebPage_CanWrite(string cors, string? origin, string? host)
    {
        await using TestNode node = await TestNode.StartAsync(cors.Length == 0 ? [] : ["--cors", cors]);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Uri, "/v3/kv/put"));
        request.Content = new StringContent("""{"key":"aw=="}""");
        request.Headers.Host = host;
        request.Headers.TryAddWithoutValidation("Origin", origin is null ? [] : (string[])[origin]);
        using HttpResponseMessage response = await _http.SendAsync(request);

        var key = new Etcd.RangeRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("k") };
        bool isWritten = (await node.CallAsync("/etcdserverpb.KV/Range", key, Etcd.RangeResponse.Parser)).Count == 1;
        HttpStatusCode refusal = host is null ? HttpStatusCode.Forbidden : HttpStatusCode.MisdirectedRequest;
        Assert.That(response.StatusCode, Is.EqualTo(isWritten ? HttpStatusCode.OK : refusal));
        return isWritten;
    }

    /// <summary>A page's GET to its own site has no Origin, also after the site has pointed its name here.</summary>
    [TestCase("", "/v2/keys/", "rebound.example:2379", ExpectedResult = 421)]
    [TestCase("", "/v2/keys/", "rebound.example.", ExpectedResult = 421)]
    [TestCase("", "/v2/keys/", "127.0.0.1.rebound.example", ExpectedResult = 421)]
    [TestCase("", "/debug/vars", "rebound.example", ExpectedResult = 421)]
    [TestCase("", "/version", "balancer.example", ExpectedResult = 200)]
    [TestCase("", "/v2/keys/", "Store.example:2379", ExpectedResult = 200)]
    [TestCase("", "/v2/keys/", "etcd:2379", ExpectedResult = 200)]
    [TestCase("", "/v2/keys/", "etcd.default.svc.cluster.local", ExpectedResult = 200)]
    [TestCase("", "/v2/keys/", "[::ffff:127.0.0.1]:2379", ExpectedResult = 200)]
    [TestCase("*", "/v2/keys/", "balancer.example", ExpectedResult = 200)]
    [TestCase("balancer.example", "/v2/keys/", "balancer.example", ExpectedResult = 200)]
    public async Task<int> Get_WithAHostName(string whitelist, string path, string host)
    {
        string[] flags = whitelist.Length == 0 ? [] : ["--host-whitelist", whitelist];
        await using TestNode node = await TestNode.StartAsync(
            ["--enable-v2", "--advertise-client-urls", "http://store.example:2379", .. flags]);
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Uri, path));
        request.Headers.Host = host;
        using HttpResponseMessage response = await _http.SendAsync(request);
        return (int)response.StatusCode;
    }

    [Test]
    public async Task Lists_OfAllowedOriginsAndHosts_AreEnforced()
    {
        await using TestNode node = await TestNode.StartAsync("--cors", "http://a", "--host-whitelist", "127.0.0.1");
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Uri, "/version"));
        request.Headers.Add("Origin", "http://a");
        using HttpResponseMessage allowed = await _http.SendAsync(request);
        using var foreign = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Uri, "/version"));
        foreign.Headers.Host = "evil.example";
        foreign.Headers.Add("Origin", "http://b");
        using HttpResponseMessage refused = await _http.SendAsync(foreign);
        Assert.Multiple(() =>
        {
            Assert.That(allowed.Headers.GetValues("Access-Control-Allow-Origin"), Is.EqualTo(new[] { "http://a" }));
            Assert.That(refused.StatusCode, Is.EqualTo(HttpStatusCode.MisdirectedRequest));
            Assert.That(refused.Headers.Contains("Access-Control-Allow-Origin"), Is.False);
        });
    }
}
