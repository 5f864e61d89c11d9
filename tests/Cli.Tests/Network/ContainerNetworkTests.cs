using Keelson.NodeAgent.Tests.Containers;
using Keelson.NodeAgent.Tests.Network;
using Keelson.Objects.CoreV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Cli.Tests.Network;

/// <summary>
/// Goal: a node with nothing but containerd and a node's credentials gives containers the whole network.
/// </summary>
[NonParallelizable]
[Category("Long")]
internal sealed class ContainerNetworkTests
{
    private PacketCluster _cluster = null!;
    private NetworkNamespace _machine = null!;
    private TestContainerd _containerd = null!;

    [SetUp]
    public async Task StartAsync()
    {
        PacketCluster.IgnoreIfImpossible();
        if (TestContainerd.Fault is { } fault)
        {
            Assert.Ignore(fault);
        }

        _cluster = new PacketCluster();
        _machine = new NetworkNamespace();
        _cluster.Join(_machine, "192.168.77.1/24");
        _containerd = await TestContainerd.StartAsync(network: _machine.Path);
        await _cluster.WaitAsync();
        await _cluster.Client.CreateAsync(new Node
        {
            Metadata = { Name = "real" },
            Spec = { PodCIDR = "10.244.1.0/24", PodCIDRs = ["10.244.1.0/24", "fd44::/64"] },
        });
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_containerd is not null)
        {
            await _containerd.DisposeAsync();
            _machine.Dispose();
            _cluster.Dispose();
        }
    }

    [Test]
    public async Task AContainer_CallsAnotherByItsServicesName()
    {
        using KeelsonProcess node = StartNode();
        await _cluster.AddServiceAsync("web", null);
        Pod server =
            await RunAsync("server", $"echo hello >/index.html; exec busybox httpd -f -p {PacketPod.Port}", "Running");
        await _cluster.SetEndpointsAsync("web", [("real", [.. server.Status.PodIPs!.Select(static one => one.Ip)])]);

        Pod client = await RunAsync(
            "client",
            "until busybox timeout 2 busybox wget -qO- web | busybox grep hello; do sleep 0.1; done",
            "Succeeded");

        await Task.WhenAll(_cluster.Client.DeleteAsync(server), _cluster.Client.DeleteAsync(client));
        string files = Path.Combine(_cluster.Folder, "real", "node", "pods");
        await _cluster.UntilAsync(() => Task.FromResult(Directory.GetDirectories(files)), static () => Is.Empty);
        Assert.That(_machine.Ip("link show"), Does.Not.Contain("keel"));
    }

    [Test]
    public async Task ANodeThatMayNotReadForTheNetwork_SaysSo_AndRegisters()
    {
        await _cluster.Client.DeleteAsync(
            await _cluster.Client.GetAsync<ClusterRoleBinding>("", "system:keelson-network-impersonator"));

        using KeelsonProcess node = StartNode();

        Assert.That(await node.WaitForLineAsync("provides no pod network"), Does.Contain("cannot impersonate"));
        await node.WaitForLineAsync("node real is registered");
    }

    private KeelsonProcess StartNode()
    {
        string kubeconfig = Path.Combine(_cluster.Folder, "real.kubeconfig");
        File.WriteAllText(kubeconfig, $$"""
            clusters:
            - name: a
              cluster: {server: "https://{{PacketCluster.RouterAddress}}:6443", insecure-skip-tls-verify: true}
            users: [{name: a, user: {token: {{PacketCluster.NodeToken}} } }]
            contexts: [{name: a, context: {cluster: a, user: a} }]
            current-context: a
            """);
        return PacketCluster.Start(
            _machine, "node", "--kubeconfig", kubeconfig, "--container-runtime-endpoint", _containerd.Socket,
            "--hostname-override", "real", "--root-dir", Path.Combine(_cluster.Folder, "real"),
            "--resolv-conf", "/dev/null", "--eviction-hard", "", "--image-gc-high-threshold", "0");
    }

    /// <summary>Returns the pod when it is in the phase.</summary>
    private async Task<Pod> RunAsync(string name, string script, string phase)
    {
        Pod pod = await _cluster.Client.CreateAsync(new Pod
        {
            Metadata = { Namespace = "default", Name = name },
            Spec =
            {
                NodeName = "real",
                RestartPolicy = "Never",
                AutomountServiceAccountToken = false,
                TerminationGracePeriodSeconds = 1,
                Containers = [new() { Name = "main", Image = TestContainerd.Image, Command = ["sh", "-c", script] }],
            },
        });
        await _cluster.UntilAsync(
            async () => (pod = await _cluster.Client.GetAsync<Pod>("default", name)).Status.Phase, () => Is.EqualTo(
                phase));
        return pod;
    }
}
