namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: health checks answer as kube-apiserver's do, as a whole and one by one.</summary>
public sealed class HealthTests
{
    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase("/livez", 200, "ok")]
    [TestCase("/readyz/etcd", 200, "ok")]
    [TestCase("/healthz/ping", 200, "ok")]
    [TestCase("/livez/nope", 404, "404 page not found\n")]
    [TestCase("/readyz?verbose", 200, "[+]ping ok\n[+]etcd ok\nreadyz check passed\n")]
    [TestCase("/readyz?exclude=etcd", 200, "ok")]
    [TestCase("/readyz?exclude=etcd&verbose", 200, "[+]ping ok\n[+]etcd excluded: ok\nreadyz check passed\n")]
    [TestCase("/livez?exclude=nope&verbose", 200,
        "[+]ping ok\nwarn: some health checks cannot be excluded: no matches for \"nope\"\nlivez check passed\n")]
    public async Task Probe_IsAnsweredInWords(string path, int code, string text)
    {
        using HttpResponseMessage response = await _server.Admin.GetAsync(new Uri(path, UriKind.Relative));
        Assert.That(
            ((int)response.StatusCode, await response.Content.ReadAsStringAsync()), Is.EqualTo((code, text)));
    }
}
