using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Extensions.ResourceMetrics;
using Keelson.Objects.CoreV1;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.Extensions;

/// <summary>Goal: metrics.k8s.io shows what nodes say of their own pods, and asks them seldom.</summary>
[Category("Long")]
public sealed class ResourceMetricsTests
{
    private const string Api = "/apis/metrics.k8s.io/v1beta1";
    private const string Used = """ "cpu":{"usageNanoCores":250000000},"memory":{"workingSetBytes":1048576} """;

    private TestApiServer _server = null!;
    private TestNodeAgent _node = null!;
    private TestNodeAgent _broken = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync();
        (_node, _broken) = (new TestNodeAgent(_server), new TestNodeAgent(_server));
        await _node.StartAsync("pier");
        await _broken.StartAsync("wreck");
        await _server.SendAsync(
            HttpMethod.Post, "/api/v1/namespaces/default/serviceaccounts", """{"metadata":{"name":"default"}}""");
        string[] uids =
            [await AddPodAsync("sloop", "pier"), await AddPodAsync("yawl", "pier"), await AddPodAsync("far", "wreck")];
        await AddPodAsync("new", "pier");
        await AddPodAsync("waiting", "");
        IEnumerable<string> pods = uids.Select(static uid =>
            $$"""{"podRef":{"uid":"{{uid}}"},"containers":[{"name":"a",{{Used}} },{"name":"b",{{Used}} }]}""");
        _node.Response =
            http => http.Response.WriteAsync($$"""{"node":{ {{Used}} },"pods":[{{string.Join(',', pods)}}]}""");
        _broken.Response = static http => http.Response.WriteAsync("<html>");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        await _broken.DisposeAsync();
        await _server.DisposeAsync();
    }

    [TestCase("nodes", "pier")]
    [TestCase("pods", "sloop yawl")]
    [TestCase("namespaces/default/pods?labelSelector=boat%3Dyawl", "yawl")]
    [TestCase("namespaces/default/pods?fieldSelector=metadata.name%3Dsloop&limit=1", "sloop")]
    [TestCase("namespaces/other/pods", "")]
    public async Task List_HasWhatItsOwnNodeHasMeasured(string path, string names)
    {
        JsonArray items = (await _server.SendAsync(HttpMethod.Get, $"{Api}/{path}")).Body["items"]!.AsArray();
        Assert.That(string.Join(' ', items.Select(static item => item!["metadata"]!["name"])), Is.EqualTo(names));
    }

    [Test]
    public async Task Pod_HasEachContainer_AndTheirSumInATable()
    {
        JsonNode pod = (await _server.SendAsync(HttpMethod.Get, $"{Api}/namespaces/default/pods/sloop")).Body;
        Assert.That(
            pod["containers"]![1]!.ToJsonString(),
            Is.EqualTo("""{"name":"b","usage":{"cpu":"250m","memory":"1Mi"}}"""));
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Api}/pods") { Version = HttpVersion.Version20 };
        request.Headers.Add("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io");
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        JsonNode table = await TestApiServer.ReadAsync(response);
        Assert.That(table["rows"]![0]!["cells"]!.ToJsonString(), Does.StartWith("""["sloop","500m","2Mi","""));
    }

    [TestCase("GET", "namespaces/default/pods/new", 404)]
    [TestCase("GET", "namespaces/default/pods/none", 404)]
    [TestCase("GET", "nodes/wreck", 404)]
    [TestCase("GET", "boats", 404)]
    [TestCase("GET", "pods?labelSelector=%3D%3D", 400)]
    [TestCase("GET", "pods?watch=1", 405)]
    [TestCase("DELETE", "nodes/pier", 405)]
    public async Task Request_ForWhatIsNotThere_IsRefused(string method, string path, int code) =>
        Assert.That((await _server.SendAsync(new HttpMethod(method), $"{Api}/{path}")).Code, Is.EqualTo(code));

    [Test]
    public async Task Node_IsAskedTwiceAfterALongTime_OnceAfterAShortOne_AndNotAtAllForAFreshReading()
    {
        var time = TestObjects.Clock();
        int asked = 0;
        using var readings = new NodeScraper(
            (_, _) => Task.FromResult<byte[]?>(Encoding.UTF8.GetBytes($"{Interlocked.Increment(ref asked)}")),
            time,
            NullLogger.Instance);
        List<string> seen = [];
        foreach (int seconds in (int[])[0, 9, 6, 61])
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            NodeSample?[] both = await Task.WhenAll(readings.ReadAsync(new Node()), readings.ReadAsync(new Node()));
            seen.Add($"{asked} in {both[1]!.Window.Seconds}");
        }

        Assert.That(seen, Is.EqualTo(["2 in 1", "2 in 1", "3 in 15", "5 in 1"]));
    }

    private async Task<string> AddPodAsync(string name, string node) => (string)(await _server.SendAsync(
        HttpMethod.Post, "/api/v1/namespaces/default/pods", $$"""
        {"metadata":{"name":"{{name}}","labels":{"boat":"{{name}}"} },
         "spec":{"nodeName":"{{node}}","containers":[{"name":"a","image":"a"},{"name":"b","image":"b"}] } }
        """)).Body["metadata"]!["uid"]!;
}
