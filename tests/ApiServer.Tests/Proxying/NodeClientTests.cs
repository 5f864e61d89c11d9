using System.Net;
using System.Net.Sockets;
using System.Text;
using Keelson.ApiServer.Access;
using Keelson.ApiServer.Handlers;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Proxying;

/// <summary>Goal: whoever asks for a pod on a node that is gone learns that.</summary>
[Category("Long")]
public sealed class NodeClientTests
{
    [TestCase("log", "Get \\\"https://127.0.0.1")]
    [TestCase("exec", "error dialing backend: ")]
    public async Task SilentNode_IsSaidToBeUnreachable(string part, string expected)
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var node = new Node();
        node.Status.Addresses = [new NodeAddress { Type = "InternalIP", Address = "127.0.0.1" }];
        node.Status.DaemonEndpoints.KubeletEndpoint.Port = ((IPEndPoint)silent.LocalEndpoint).Port;
        var pod = new Pod();
        pod.Spec.Containers = [new Container { Name = "main" }];
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET" }, Response = { Body = body } };
        http.Request.Headers.Connection = "Upgrade";
        RequestInfo info = RequestPath.Read("GET", $"/api/v1/namespaces/default/pods/sloop/{part}", isWatch: false);
        var call = new ApiCall(http, info, UserInfo.Anonymous, new ObjectJsonSerializer())
        {
            Cancellation = CancellationToken.None,
            Unsent = new AdmissionGate(1, 1),
            Authorize = static (_, _, _) => default,
        };
        using var nodes = new NodeClient(static _ => new(), TimeSpan.FromMilliseconds(100));
        Response? response = await nodes.ForwardAsync(node, pod, call);
        await response!.SendAsync(http, CancellationToken.None);
        await http.Response.BodyWriter.FlushAsync();
        Assert.That(http.Response.StatusCode, Is.EqualTo(500));
        Assert.That(Encoding.UTF8.GetString(body.ToArray()), Does.Contain(expected));
    }

    [TestCase(false, "", "give its kubelet serverTLSBootstrap: true")]
    [TestCase(true, "", "well")]
    [TestCase(true, "another.certificate", "does not match the fingerprint")]
    public async Task SelfSignedNode_IsBelieved_OnlyOnRequest(bool asked, string named, string expected)
    {
        await using TestApiServer api =
            await TestApiServer.StartAsync(options => options with { TrustsUnknownNodes = asked });
        using var own = NodeCertificates.Create("pier", IPAddress.Loopback, "", TimeProvider.System);
        await using var agent = new TestNodeAgent(api, own) { Response = http => http.Response.WriteAsync("well") };
        await agent.StartAsync("pier", named);
        using HttpResponseMessage page = await api.Admin.GetAsync("/api/v1/nodes/pier/proxy/healthz");
        Assert.That(await page.Content.ReadAsStringAsync(), Does.Contain(expected));
    }

    [TestCase("a\\r\\nX-Marker: b")]
    [TestCase("127.0.0.1")]
    [TestCase("00000000000000000000000000000177.00000000000000000000000000000001")]
    public async Task Annotation_ThatIsNoHash_ReachesNoAgent(string named)
    {
        await using TestApiServer api = await TestApiServer.StartAsync();
        await using var agent = new TestNodeAgent(api) { Response = http => http.Response.WriteAsync("well") };
        await agent.StartAsync("pier", named);
        using HttpResponseMessage page = await api.Admin.GetAsync("/api/v1/nodes/pier/proxy/healthz");
        Assert.That(await page.Content.ReadAsStringAsync(), Does.Contain("does not match the fingerprint"));
    }
}
