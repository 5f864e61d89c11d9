using System.Net;
using System.Text;
using Keelson.ApiServer.Authorization.Nodes;
using Keelson.ApiServer.Serializers;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>Goal: of another node's pod, a node learns what policies need and no more, however it asks.</summary>
public sealed class RedactedPodTests
{
    private const string Pods = "/api/v1/namespaces/default/pods";
    private const string Json = "application/json";
    private const string Protobuf = "application/vnd.kubernetes.protobuf";
    private const string Meta = "g=meta.k8s.io;v=v1";

    private TestApiServer _server = null!;
    private HttpClient _network = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        _network = _server.CreateUser("system:node:pier", "system:nodes");
        _network.DefaultRequestHeaders.Add("Impersonate-User", "system:keelson-network");
        await CreateAsync("ketch", "quay");
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase(Json, "")]
    [TestCase(Json, "pretty=true&labelSelector=app&fieldSelector=spec.nodeName%3Dquay&limit=1")]
    [TestCase("application/yaml", "fieldSelector=metadata.name%3Dketch")]
    [TestCase(Protobuf, "")]
    [TestCase(Protobuf, "watch=true&timeoutSeconds=1")]
    [TestCase($"{Json};as=Table;{Meta}", "includeObject=Object")]
    [TestCase($"{Json};as=PartialObjectMetadataList;{Meta}", "")]
    [TestCase($"{Protobuf};as=PartialObjectMetadataList;{Meta}", "")]
    public async Task Pods_InEveryFormat_AreRedacted(string accept, string query)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Pods}?{query}");
        request.Headers.TryAddWithoutValidation("Accept", accept);
        using HttpResponseMessage response = await _network.SendAsync(request);

        Assert.That(
            Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync()),
            Does.Contain("shown").And.Not.Contain("hidden"));
    }

    [Test]
    public async Task Pods_KeepTheirNodeAndNamedPorts() => Assert.That(
        await _network.GetStringAsync(Pods),
        Does.Contain("\"nodeName\":\"quay\"").And.Contain("\"name\":\"web\",\"containerPort\":80")
            .And.Contain("\"name\":\"side\",\"containerPort\":81").And.Not.Contain("\"containerPort\":82"));

    [Test]
    public async Task Event_ThatNodesShare_StaysWholeForOthers()
    {
        string version = (string)(await _server.SendAsync(HttpMethod.Get, Pods)).Body["metadata"]!["resourceVersion"]!;
        await CreateAsync("sloop", "quay");
        List<bool> isWhole = [];
        foreach (HttpClient client in new[] { _server.Admin, _network, _network, _server.Admin })
        {
            using StreamReader events = new(await client.GetStreamAsync($"{Pods}?watch=1&resourceVersion={version}"));
            string line = (await events.ReadLineAsync())!;
            Assert.That(line, Does.Contain("sloop"));
            isWhole.Add(line.Contains("hidden", StringComparison.Ordinal));
        }

        Assert.That(isWhole, Is.EqualTo(new[] { true, false, false, true }));
    }

    [Test]
    public async Task Selector_OfAHiddenField_IsForbidden()
    {
        using HttpResponseMessage response = await _network.GetAsync($"{Pods}?fieldSelector=spec.serviceAccountName=a");

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Forbidden));
    }

    [Test]
    public async Task Watch_OfAnOwnPod_HidesItsSuccessorOnAnotherNode()
    {
        await CreateAsync("yawl", "pier");
        using var events = new StreamReader(await _server.CreateUser("system:node:pier", "system:nodes")
            .GetStreamAsync($"{Pods}?watch=true&fieldSelector=metadata.name%3Dyawl"));
        string? line = await events.ReadLineAsync();
        Assert.That(line, Does.Contain("hidden"));

        await _server.SendAsync(HttpMethod.Delete, $"{Pods}/yawl?gracePeriodSeconds=0");
        await CreateAsync("yawl", "quay");
        while (!line!.Contains("quay", StringComparison.Ordinal))
        {
            line = await events.ReadLineAsync();
        }

        Assert.That(line, Does.Not.Contain("hidden"));
    }

    [TestCase("nodes", "/api/v1/nodes", """{"podCIDR":"10.1.0.0/24"}""")]
    [TestCase("pods", Pods, """{"containers":[{"name":"a","image":"a"}]}""")]
    public async Task Watch_OfAWholeKind_GetsOnlyChangesOfWhatItShows(string kind, string path, string spec)
    {
        await _server.SendAsync(HttpMethod.Post, path, $$"""{"metadata":{"name":"buoy"},"spec":{{spec}} }""");
        using var events = new StreamReader(await _network.GetStreamAsync($"/api/v1/{kind}?watch=true"));
        async Task<string> NextAsync() =>
            await events.ReadLineAsync() is var line && line!.Contains("buoy") ? line : await NextAsync();
        Assert.That(await NextAsync(), Does.Contain("ADDED").And.Not.Contain("managedFields"));

        HttpClient admin = _server.CreateUser("admin", "system:masters");
        foreach (string patch in (string[])[
            """{"status":{"conditions":[{"type":"Other","status":"True"}]}}""",
            """{"metadata":{"annotations":{"a":"hidden"}}}""",
            """{"metadata":{"labels":{"a":"shown"}}}"""])
        {
            using var body = new StringContent(patch, Encoding.UTF8, "application/merge-patch+json");
            string part = patch.Contains("status") ? "/status" : "";
            using HttpResponseMessage response = await admin.PatchAsync($"{path}/buoy{part}", body);
            response.EnsureSuccessStatusCode();
        }

        await _server.SendAsync(HttpMethod.Delete, $"{path}/buoy");
        Assert.That(await NextAsync(), Does.Contain("MODIFIED").And.Contain("shown").And.Not.Contain("hidden"));
        while (!(await NextAsync()).Contains("DELETED"))
        {
            // A pod may be marked for deletion first.
        }
    }

    [Test]
    public async Task Nodes_KeepWhatTheNetworkReads()
    {
        await _server.SendAsync(HttpMethod.Post, "/api/v1/nodes", """
            {"metadata":{"name":"mole","annotations":{"node.keelson/wireguard-keys":"public","a":"hidden",
            "node.keelson/network-plugin":"keelson","node.keelson/unused-network-plugin":"calico"}},
            "spec":{"podCIDR":"10.2.0.0/24","unschedulable":true,
            "taints":[{"key":"ToBeDeletedByClusterAutoscaler","effect":"NoSchedule"}]},
            "status":{"addresses":[{"type":"InternalIP","address":"192.0.2.7"}],"images":[{"names":["hidden"]}],
            "conditions":[{"type":"Ready","status":"True","reason":"hidden"}]}}
            """);
        Assert.That(
            await _network.GetStringAsync("/api/v1/nodes"),
            Does.Contain("\"podCIDRs\":[\"10.2.0.0/24\"]").And.Contain("\"unschedulable\":true")
                .And.Contain("ToBeDeleted").And.Contain("192.0.2.7").And.Contain("\"Ready\",\"status\":\"True\"")
                .And.Contain("/network-plugin\":\"keelson").And.Contain("unused-network-plugin\":\"calico")
                .And.Contain("wireguard-keys\":\"public").And.Not.Contain("hidden"));
    }

    /// <summary>With an inherited default, a long protobuf list would stay in memory, for example.</summary>
    [Test]
    public void Redaction_ForwardsEveryMemberOfTheFormat() => Assert.That(
        typeof(RedactingSerializer).GetMethods()
            .Where(static info => info.IsVirtual && info.DeclaringType == typeof(Serializer)),
        Is.Empty);

    private async Task CreateAsync(string name, string node) => Assert.That(
        (await _server.SendAsync(HttpMethod.Post, $"{Pods}?fieldManager=hidden", $$"""
            {"metadata":{"name":"{{name}}","labels":{"app":"shown"},"annotations":{"a":"hidden"} },
            "spec":{"nodeName":"{{node}}","containers":[{"name":"hidden","image":"hidden","args":["hidden"],
            "env":[{"name":"A","value":"hidden"}],"ports":[{"name":"web","containerPort":80},{"containerPort":82}]}],
            "initContainers":[{"name":"b","image":"hidden","restartPolicy":"Always",
            "ports":[{"name":"side","containerPort":81}]}]} }
            """)).Code,
        Is.EqualTo(201));
}
