using System.Collections.Concurrent;
using System.Net;
using Keelson.Client.Connections;

namespace Keelson.Dashboard.Tests;

/// <summary>Goal: only the page that got the link reads through the dashboard, and only what it shows.</summary>
internal sealed class AccessTests
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly RecordingServer _api = new();
    private DashboardServer _server = null!;
    private string _session = "";

    private string Token => _server.Link.Fragment.Split('=')[1];

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await DashboardServer.StartAsync(
            new DashboardOptions(
                HttpConnection.Over(_api, new Uri("https://127.0.0.1"), "test", TimeProvider.System), "test"));
        _session = (await SendAsync("POST /session", Token)).Text;
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _http.Dispose();
        _api.Dispose();
    }

    [Test]
    public async Task Token_AdmitsOnce_AndIsNoSession()
    {
        string token = Token;
        Assert.That(_server.Link.Host, Is.EqualTo("127.0.0.1"));
        Assert.That((await SendAsync("GET /api/store", token)).Code, Is.EqualTo(401));
        Assert.That((await SendAsync("POST /session", _session)).Code, Is.EqualTo(401));
        Assert.That((await SendAsync("POST /session", token, "Origin: http://other.test")).Code, Is.EqualTo(403));
        Assert.That((await SendAsync("POST /session", token)).Code, Is.EqualTo(200));
        Assert.That((await SendAsync("POST /session", token)).Code, Is.EqualTo(401));
    }

    [Test]
    public async Task LinkFile_HasTheToken_OnlyForItsUser_UntilItIsDisposedOf()
    {
        string path;
        using (var file = LinkFile.Create(_server.Link))
        {
            path = file.Path;
            Assert.That(await File.ReadAllTextAsync(path), Does.Contain($"url={_server.Link}"));
            Assert.That(
                new FileInfo(path).Directory!.UnixFileMode,
                Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute));
        }

        Assert.That(path, Does.Not.Contain(Token).And.Not.Exist);
    }

    [TestCase("GET /api/store", "", 200)]
    [TestCase("GET /api/store", "Host: localhost:8080", 200)]
    [TestCase("GET /api/store", "Host: rebound.test", 403)]
    [TestCase("GET /", "Host: 127.0.0.1.rebound.test", 403)]
    [TestCase("GET /api/store", "Origin: http://127.0.0.1:1", 403)]
    [TestCase("GET /api/store", "Origin: null", 403)]
    [TestCase("DELETE /api/store", "", 405)]
    [TestCase("OPTIONS /api/store", "", 405)]
    [TestCase("GET /api/v1/secrets", "", 404)]
    [TestCase("GET /api/log?namespace=a&pod=..%2F..%2Fsecrets%2Fb%3F", "", 404)]
    [TestCase("GET /api/log?namespace=..&pod=b", "", 404)]
    [TestCase("GET /api/tail?namespace=a&pod=..", "", 404)]
    [TestCase("GET /api/changes?namespace=..", "", 404)]
    [TestCase("GET /api/undo?namespace=..", "", 404)]
    public async Task Request_WithTheSession_IsJudged(string request, string header, int code) =>
        Assert.That((await SendAsync(request, _session, header)).Code, Is.EqualTo(code));

    [TestCase("/api/view")]
    [TestCase("/api/store")]
    [TestCase("/api/suspects?id=Pod/a/b")]
    [TestCase("/api/undo")]
    [TestCase("/api/usage")]
    [TestCase("/api/changes")]
    [TestCase("/api/log?namespace=a&pod=b")]
    public async Task Data_WithoutTheSession_IsRefused(string path) =>
        Assert.That((await SendAsync($"GET {path}", "")).Code, Is.EqualTo(401));

    [Test]
    public async Task Log_IsAskedForByAPathOfOurOwn_AndNeverServedAsMarkup()
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Get, new Uri(_server.Link, "/api/log?namespace=a&pod=b&container=c%26x%3Dy&command=sh"));
        request.Headers.Authorization = new("Bearer", _session);
        using HttpResponseMessage response = await _http.SendAsync(request);

        Assert.That(_api.Paths, Does.Contain(
            "GET /api/v1/namespaces/a/pods/b/log?follow=true&tailLines=500&container=c%26x%3Dy"));
        Assert.That(response.Content.Headers.ContentType!.MediaType, Is.EqualTo("text/plain"));
        Assert.That(response.Headers.GetValues("X-Content-Type-Options"), Is.EqualTo(["nosniff"]));
        Assert.That(
            response.Headers.GetValues("Content-Security-Policy").Single(),
            Does.StartWith("default-src 'none'").And.Contain("frame-ancestors 'none'").And.Not.Contain("unsafe"));
    }

    private async Task<(int Code, string Text)> SendAsync(string line, string secret, string header = "")
    {
        string[] words = line.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(words[0]), new Uri(_server.Link, words[1]));
        request.Headers.Authorization = new("Bearer", secret);
        if (header.Split(": ") is [var name, var value])
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Responds to everything with the same document, as HTML.</summary>
    private sealed class RecordingServer : HttpMessageHandler
    {
        public ConcurrentQueue<string> Paths { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Paths.Enqueue($"{request.Method} {request.RequestUri!.PathAndQuery}");
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK)
            {
                Content = new StringContent("""{"gitVersion":"v1"}""", null, "text/html"),
            });
        }
    }
}
