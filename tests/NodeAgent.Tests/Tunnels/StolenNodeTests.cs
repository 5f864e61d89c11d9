using System.Net;
using System.Net.Sockets;
using Keelson.Client;
using Keelson.NodeAgent.Tunnels;
using Keelson.Objects.RbacV1;
using Keelson.Rpc.Tunnels;

namespace Keelson.NodeAgent.Tests.Tunnels;

/// <summary>Goal: a tunnel gives a node no other's traffic, and a master nothing but the node and its pods.</summary>
public sealed class StolenNodeTests
{
    private const string Thief = "CN=system:node:thief, O=system:nodes";

    private TunnelCluster _cluster = null!;
    private HiddenNode _victim = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _cluster = await TunnelCluster.StartAsync(masters: 1);
        _victim = await HiddenNode.StartAsync(_cluster, "victim", _cluster.AddressOf(1));
        await _cluster.Admin.CreateAsync(new ClusterRoleBinding
        {
            Metadata = { Name = "owner" },
            RoleRef = { ApiGroup = "rbac.authorization.k8s.io", Kind = "ClusterRole", Name = "cluster-admin" },
            Subjects = [new Subject { ApiGroup = "rbac.authorization.k8s.io", Kind = "User", Name = "owner" }],
        });
        await _cluster.UntilReachedAsync(1, "victim");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _victim.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [TestCase(Thief, TunnelHandshake.NodePath, "thief", false, 101)]
    [TestCase(Thief, TunnelHandshake.NodePath, "victim", false, 403)]
    [TestCase(Thief, TunnelHandshake.MasterPath, "", false, 403)]
    [TestCase("CN=system:node:victim", TunnelHandshake.NodePath, "victim", false, 403)]
    [TestCase("CN=root, O=system:masters", TunnelHandshake.NodePath, "victim", true, 403)]
    [TestCase("CN=root, O=system:masters", TunnelHandshake.MasterPath, "", false, 101)]
    [TestCase("CN=owner", TunnelHandshake.MasterPath, "", false, 403)]
    [TestCase(null, TunnelHandshake.NodePath, "victim", false, 403)]
    public async Task Tunnel_NeedsTheRightCertificate(
        string? subject, string path, string node, bool impersonates, int code)
    {
        using var http = new HttpMessageInvoker(
            new SocketsHttpHandler { SslOptions = _cluster.TlsOf(subject is null ? null : _cluster.Issue(subject)) });
        using HttpRequestMessage request = TunnelHandshake.CreateRequest(new($"https://{_cluster.AddressOf(1)}{path}"));
        request.Headers.Add(TunnelHandshake.NodeHeader, node);
        if (impersonates)
        {
            request.Headers.Add("Impersonate-User", $"system:node:{node}");
            request.Headers.Add("Impersonate-Group", "system:nodes");
        }

        using HttpResponseMessage response = await http.SendAsync(request, default);

        Assert.That((int)response.StatusCode, Is.EqualTo(code));
        Assert.That(await _cluster.AskAsync(1, "victim"), Is.EqualTo("victim"));
    }

    [Test]
    public async Task Tunnel_EndsWithItsCertificate_AndReturnsWithTheNext()
    {
        await using HiddenNode node = await HiddenNode.StartAsync(
            _cluster, "brief", _cluster.AddressOf(1), validity: TimeSpan.FromSeconds(8));
        await node.UntilTunnelsAsync(1);
        MasterTunnel first = node.Tunnels.Working[0];
        await TestWait.UntilAsync(() => first.Session.HasEnded, "the tunnel has ended");
        Assert.That(await _cluster.AskAsync(1, "brief"), Does.Contain("Connection refused"));

        _cluster.WriteCertificate("brief", _cluster.Issue("CN=system:node:brief, O=system:nodes"));
        await _cluster.UntilReachedAsync(1, "brief");
    }

    [Test]
    public async Task Tunnel_EndsWhenItsCAIsDropped()
    {
        await using TunnelCluster cluster = await TunnelCluster.StartAsync(masters: 1);
        await using HiddenNode node = await HiddenNode.StartAsync(cluster, "stolen", cluster.AddressOf(1));
        await cluster.UntilReachedAsync(1, "stolen");
        await node.UntilTunnelsAsync(1);
        MasterTunnel tunnel = node.Tunnels.Working[0];

        cluster.DropClientCA(1);

        await TestWait.UntilAsync(() => tunnel.Session.HasEnded, "the tunnel has ended");
        Assert.That(await cluster.AskAsync(1, "stolen"), Does.Contain("Connection refused"));
    }

    [Test]
    public async Task Node_ConnectsOnlyItsPortAndItsPods()
    {
        using var neighbour = new TcpListener(IPAddress.Parse("127.0.3.200"), 0);
        using var service = new TcpListener(IPAddress.Parse(HiddenNode.Announced), 0);
        using var hostPod = new TcpListener(IPAddress.Parse(HiddenNode.Announced), 0);
        Array.ForEach([neighbour, service, hostPod], static listener => listener.Start());
        int port = ((IPEndPoint)hostPod.LocalEndpoint).Port;
        string ports = $"'ports':[{{'containerPort':{port}}}]";
        await RunAsync("host", $"'hostNetwork':true,'containers':[{{'name':'a','image':'x',{ports}}}]");
        Pod pod = await RunAsync("web", "'containers':[{'name':'a','image':'x'}]");
        using var web = new TcpListener(IPAddress.Parse(pod.Status.PodIP), 0);
        web.Start();
        (pod.Status.PodIP, pod.Status.PodIPs) = ("127.0.3.200", [new() { Ip = "127.0.3.200" }]);
        pod.Metadata.ResourceVersion = "";
        await _cluster.Admin.UpdateStatusAsync(pod);

        Assert.That(await ConnectsAsync("victim", null), Is.True);
        Assert.That(await ConnectsAsync("victim", web), Is.True);
        Assert.That(await ConnectsAsync("victim", hostPod), Is.True);
        Assert.That(await ConnectsAsync("victim", service), Is.False);
        Assert.That(await ConnectsAsync("victim", neighbour), Is.False);
        Assert.That(await ConnectsAsync("other", web), Is.False);
    }

    private async Task<bool> ConnectsAsync(string node, TcpListener? target)
    {
        try
        {
            await using Stream stream =
                await _victim.Agent.Connector(new TunnelTarget(node, (IPEndPoint?)target?.LocalEndpoint), default);
            return true;
        }
        catch (TunnelRefusedException refusal) when (refusal.Reason == TunnelRefusal.NotOwn)
        {
            return false;
        }
    }

    private async Task<Pod> RunAsync(string name, string spec)
    {
        ApiClient admin = _cluster.Admin;
        Pod pod = TestPods.Of(name, spec);
        (pod.Metadata.Uid, pod.Metadata.ResourceVersion, pod.Spec.NodeName) = ("", "", "victim");
        using var limit = new CancellationTokenSource(TestWait.Limit);
        pod = await admin.CreateAsync(pod);
        while (pod.Status.Phase != "Running")
        {
            await Task.Delay(20, limit.Token);
            pod = await admin.GetAsync<Pod>("default", name);
        }

        return pod;
    }
}
