using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Network;

/// <summary>Goal: a machine on the nodes' link reaches the pool's addresses without a route, by one node.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class BalancerPacketTests
{
    private static readonly string[] Spread = ["192.168.77.200", "fd77::200"];
    private static readonly string[] Local = ["192.168.77.201", "fd77::201"];

    private PacketCluster _cluster = null!;
    private PacketNode[] _nodes = null!;
    private PacketPod[] _pods = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        PacketCluster.IgnoreIfImpossible();
        _cluster = new PacketCluster();
        await _cluster.WaitAsync();
        await GiveAddressesAsync();
        _nodes = [await _cluster.AddNodeAsync(77), await _cluster.AddNodeAsync(77)];
        _pods = [await _nodes[0].AddPodAsync("a"), await _nodes[1].AddPodAsync("b")];
        await Task.WhenAll(_nodes.Select(node => SetReadyAsync(node, "True")));
    }

    [OneTimeTearDown]
    public void Stop() => _cluster?.Dispose();

    [Test]
    public async Task AnAddress_LeadsToAllPods_AndToNoPortOfTheNode([Values(0, 1)] int family)
    {
        await _cluster.SetEndpointsAsync("spread", _pods);
        PacketNode owner = await UntilSettledAsync(family);

        Assert.That(
            await _cluster.Outside.GetAsync(owner.Addresses[0], 10256, "/livez", Calls.AnswerTimeout),
            Does.Contain("HTTP"));
        Assert.That(await _cluster.Outside.GetAsync(Spread[family], 10256, "/livez"), Does.Not.Contain("HTTP"));
    }

    [Test]
    public async Task WithThePolicyLocal_TheAddressFollowsThePod([Values(0, 1)] int family)
    {
        string client = family == 0 ? PacketCluster.RouterAddress : "fd77::fe";
        foreach (PacketPod pod in _pods)
        {
            await _cluster.SetEndpointsAsync("local", pod);
            await _cluster.UntilAsync(
                () => _cluster.Outside.CallAsync(Local[family], 80), () => Is.EqualTo($"{pod.Name} {client}"));
        }
    }

    [Test]
    public async Task WhenItsNodeFails_AnotherTakesTheAddress_AndSaysSo([Values(0, 1)] int family)
    {
        string address = Spread[family];
        await _cluster.SetEndpointsAsync("spread", _pods);
        (PacketNode owner, PacketNode heir) = (await UntilSettledAsync(family), _nodes[1 - family]);

        await owner.Proxy.KillAsync();

        // The client has not asked again, and the API still calls the node ready.
        await UntilHeldAsync(address, heir);
        _cluster.Outside.Ip("neigh flush dev br0");
        await UntilAllAnswerAsync(address);
        Assert.That(FindNeighbour(address), Is.EqualTo(MacOf(heir)));

        await owner.RestartAsync();
        await UntilHeldAsync(address, owner);
    }

    private static string MacIn(string text) =>
        text.Split([' ', '\n']).SkipWhile(static word => word is not ("lladdr" or "link/ether")).ElementAtOrDefault(1)
        ?? "";

    private static string MacOf(PacketNode node) => MacIn(node.Machine.Ip("link show eth0"));

    private string FindNeighbour(string address) => MacIn(_cluster.Outside.Ip($"neigh show {address}"));

    /// <summary>While the nodes become ready, the other one may hold the address.</summary>
    /// <returns>The address's owner, by the hash of the nodes' names.</returns>
    private async Task<PacketNode> UntilSettledAsync(int family)
    {
        await UntilAllAnswerAsync(Spread[family]);
        await UntilHeldAsync(Spread[family], _nodes[family]);
        return _nodes[family];
    }

    private Task UntilHeldAsync(string address, PacketNode node) =>
        _cluster.UntilAsync(() => Task.FromResult(FindNeighbour(address)), () => Is.EqualTo(MacOf(node)));

    private Task UntilAllAnswerAsync(string address) => _cluster.UntilAsync(
        async () => (await _cluster.Outside.CallOftenAsync(address, 80)).Select(static item => item[..2]).Distinct(),
        static () => Is.EquivalentTo(["a ", "b "]));

    private async Task SetReadyAsync(PacketNode node, string status)
    {
        Node stored = await _cluster.Client.GetAsync<Node>("", node.Name);
        stored.Status.Conditions = [new() { Type = "Ready", Status = status }];
        await _cluster.Client.UpdateStatusAsync(stored);
    }

    /// <summary>The controllers end before the nodes come, which have no heartbeats.</summary>
    private async Task GiveAddressesAsync()
    {
        using KeelsonProcess controllers = PacketCluster.Start(
            _cluster.Outside, "controllers", "--kubeconfig", Path.Combine(_cluster.Folder, "admin.kubeconfig"),
            "--load-balancer-range", $"{Spread[0]}-{Local[0]},{Spread[1]}-{Local[1]}");
        (string, string, string[])[] all = [("spread", "Cluster", Spread), ("local", "Local", Local)];
        foreach ((string name, string policy, string[] expected) in all)
        {
            await _cluster.AddServiceAsync(
                name, spec => (spec.Type, spec.ExternalTrafficPolicy) = ("LoadBalancer", policy));
            await _cluster.UntilAsync(
                async () => (await _cluster.Client.GetAsync<Service>("default", name)).Status.LoadBalancer.Ingress
                    ?.Select(static ingress => ingress.Ip),
                () => Is.EqualTo(expected));
        }

        await controllers.KillAsync();
    }
}
