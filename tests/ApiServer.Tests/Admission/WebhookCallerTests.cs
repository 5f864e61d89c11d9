using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.AdmissionregistrationV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: a webhook is found and recognised, and whatever it does ends as a body or a fault.</summary>
public sealed class WebhookCallerTests
{
    private const string Unknown = "x509: certificate signed by unknown authority";

    private TestApiServer _api = null!;
    private TestWebhook _hook = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        (_api, _hook) = (await TestApiServer.StartAsync(), await TestWebhook.StartAsync());
        await TestWebhook.AddServiceAsync(_api, "hook", 1, 8443);
        await TestWebhook.AddServiceAsync(_api, "empty");
        await TestWebhook.AddServiceAsync(_api, "closed", 1);
        await TestWebhook.AddServiceAsync(_api, "impostor", 8443);
        _hook.Serve("/echo", static (_, call) =>
            call.Response.WriteAsync($"{call.Request.Host} {call.Request.QueryString} {call.Request.ContentType}"));
        _hook.Serve("/huge", static (_, call) => call.Response.WriteAsync(new string('x', 5000)));
        _hook.Serve("/moved", static (_, call) => Task.Run(() => call.Response.Redirect("/echo")));
        Redirect("/kept", "https://hook.default.svc/echo?b");
        Redirect("/circle", "circle");
        Redirect("/plain", "http://127.0.0.1:1/");
        _hook.Serve("/invalid", static (_, call) => Task.FromResult(call.Response.StatusCode = 422));
        int calls = 0;
        _hook.Serve("/busy", (_, call) =>
        {
            call.Response.Headers.RetryAfter = "0";
            call.Response.StatusCode = ++calls switch { 1 => 429, 2 => 503, _ => 200 };
            return call.Response.WriteAsync($"call {calls}");
        });
        _hook.Serve("/late", static async (_, call) =>
        {
            await call.Response.WriteAsync("{");
            await Task.Delay(Timeout.Infinite, call.RequestAborted);
        });
        _hook.Serve("/broken", static (_, call) =>
        {
            call.Response.StatusCode = 500;
            return call.Response.WriteAsync("oops\n");
        });
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _api.DisposeAsync();
        await _hook.DisposeAsync();
    }

    [TestCase("hook", "/echo", "hook.default.svc:443 ?timeout=20s application/json")]
    [TestCase("absent", "/a", "Post \"https://absent.default.svc:443/a?timeout=20s\": service \"absent\" not found")]
    [TestCase("empty", "/echo", "no endpoints available for service \"empty\"")]
    [TestCase("closed", "/echo", "dial tcp 192.0.2.7:1: connect: connection refused")]
    [TestCase("impostor", "/echo", "x509: certificate is valid for hook.default.svc, not impostor.default.svc")]
    [TestCase("hook", "/huge", "the response is longer than 4096 bytes")]
    [TestCase("hook", "//a/../echo/", "?timeout=20s application/json")]
    [TestCase("hook", "/moved", "hook.default.svc:443  ")]
    [TestCase("hook", "/kept", "hook.default.svc:443 ?b application/json")]
    [TestCase("hook", "/circle", "stopped after 10 redirects")]
    [TestCase("hook", "/plain", "expected a redirect to an https URL, found \"http://127.0.0.1:1/\"")]
    [TestCase("hook", "/busy", "call 3")]
    [TestCase("hook", "/invalid", "the server rejected our request due to an error in our request")]
    [TestCase("hook", "/broken", "an error on the server (\"oops\") has prevented the request from succeeding")]
    public async Task Service_Answers_OrTheFaultIsNamed(string name, string path, string expected) =>
        Assert.That(await CallAsync(_hook, name, path, TimeSpan.FromSeconds(20)), Does.EndWith(expected));

    [Test]
    public async Task Answer_ThatNeverEnds_IsLate() => Assert.That(
        await CallAsync(_hook, "hook", "/late", TimeSpan.FromMilliseconds(200)),
        Does.EndWith("/late?timeout=1s\": context deadline exceeded"));

    [TestCase("same subject", "welcome")]
    [TestCase("intermediate", "welcome")]
    [TestCase("itself", "welcome")]
    [TestCase("same subject, other key", Unknown)]
    [TestCase("same subject, no authority", Unknown)]
    [TestCase("other key", Unknown)]
    [TestCase("same subject, expired", "x509: certificate has expired or is not yet valid")]
    public async Task Bundle_IsReadAsGoReadsIt(string how, string expected)
    {
        bool Is(string word) => how.Contains(word, StringComparison.Ordinal);
        using X509Certificate2 root = Issue("CN=root", null, isAuthority: true);
        using X509Certificate2 signer = Issue("CN=ca", Is("intermediate") ? root : null, !Is("no authority"));
        using X509Certificate2 stranger = Issue("CN=ca", null, isAuthority: true);
        using X509Certificate2 own = Issue(Is("same") ? "CN=ca" : "CN=hook", signer, false, Is("expired") ? -1 : 1);
        await using TestWebhook hook =
            await TestWebhook.StartAsync(own, Is("itself") ? own : Is("other key") ? stranger : signer);
        hook.Serve("/a", static (_, call) => call.Response.WriteAsync("welcome"));
        Assert.That(await CallAsync(hook, "hook", "/a", TimeSpan.FromSeconds(20)), Does.EndWith(expected));
    }

    [Test]
    public async Task Certificate_WithOnlyACommonName_IsRefused()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 own = new CertificateRequest("CN=hook.default.svc", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        await using TestWebhook hook = await TestWebhook.StartAsync(own, own);
        Assert.That(await CallAsync(hook, "hook", "/a", TimeSpan.FromSeconds(20)), Does.EndWith("use SANs instead"));
    }

    /// <summary>This server has the default limits, as that of a node has for the command of an exec.</summary>
    [Test]
    public async Task RequestLine_MayBeLong()
    {
        string path = $"/{new string('a', 200_000)}";
        _hook.Serve(path, static (_, call) => call.Response.WriteAsync("welcome"));
        Assert.That(await CallAsync(_hook, "hook", path, TimeSpan.FromSeconds(20)), Is.EqualTo("welcome"));
    }

    [Test]
    public async Task Url_IsCalledThroughTheProxy()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        using var caller = new WebhookCaller(new(_api.Store, TimeProvider.System), new(null), TimeProvider.System)
        {
            Proxy = new WebProxy($"http://{proxy.LocalEndpoint}"),
        };
        string url = _hook.Serve("/far", static (_, _) => Task.CompletedTask);
        using var done = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        Task call = caller.PostAsync(new(url, null, []), default, TimeSpan.FromSeconds(30), 1, done.Token);
        using TcpClient client = await proxy.AcceptTcpClientAsync(done.Token);
        using var request = new StreamReader(client.GetStream());
        Assert.That(await request.ReadLineAsync(done.Token), Does.StartWith($"CONNECT {new Uri(url).Authority} "));
        await done.CancelAsync();
        await call;
    }

    private void Redirect(string path, string location) => _hook.Serve(
        path, (_, call) => Task.Run(() => call.Response.Redirect(location, permanent: false, preserveMethod: true)));

    private static X509Certificate2 Issue(string subject, X509Certificate2? signer, bool isAuthority, int days = 1)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using ECDsa? signing = signer?.GetECDsaPrivateKey();
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        request.CertificateExtensions.Add(TestWebhook.Names());
        using X509Certificate2 issued = request.Create(
            signer?.SubjectName ?? request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(signing ?? key),
            DateTimeOffset.UtcNow.AddDays(-2),
            DateTimeOffset.UtcNow.AddDays(days),
            RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }

    private async Task<string> CallAsync(TestWebhook hook, string name, string path, TimeSpan timeout)
    {
        var storage = new ObjectStorage(_api.Store, TimeProvider.System);
        using var caller = new WebhookCaller(storage, new(null), TimeProvider.System)
        {
            Dialer = new() { Connect = hook.ConnectAsync },
        };
        var address = WebhookAddress.Of(new WebhookClientConfig
        {
            Service = new() { Namespace = "default", Name = name, Path = path },
            CaBundle = hook.Bundle,
        });
        WebhookReply reply = await caller.PostAsync(address, "{}"u8.ToArray(), timeout, 4096, CancellationToken.None);
        return reply.Body is null ? reply.Error : Encoding.UTF8.GetString(reply.Body);
    }
}
