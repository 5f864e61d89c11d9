using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network.Routes;
using Keelson.Network.WireGuard;
using Keelson.NodeAgent.Network.WireGuard;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.NodeAgent.Tests.Network.WireGuard;

/// <summary>
/// Goal: pods talk through WireGuard wherever their nodes are, and in no other way. The devices and packets are real;
/// the nodes' clock runs as fast as their steps.
/// </summary>
[Category("System")]
public sealed class WireGuardNetworkTests
{
    private const string Secret = "a secret between two pods";

    private readonly List<MeshMachine> _machines = [];
    private readonly List<IDisposable> _networks = [];
    private readonly FakeTimeProvider _time = new();
    private TestCluster? _cluster;
    private TestLan? _internet;

    private SharedInformer<Node> Nodes => _cluster!.Informers.For<Node>();

    [SetUp]
    public async Task StartClusterAsync()
    {
        TestHome.IgnoreWithoutWireGuard();
        _cluster = await TestCluster.StartAsync();
        _cluster.Informers.For<Node>();
        _cluster.Informers.Start();
        _networks.Add(_internet = new TestLan("198.51.100.254/24", "fd71::fe/64"));
    }

    [TearDown]
    public async Task StopClusterAsync()
    {
        _machines.ForEach(static machine => machine.Dispose());
        _networks.ForEach(static network => network.Dispose());
        _machines.Clear();
        _networks.Clear();
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }
    }

    [Test]
    public async Task Pods_InTwoHomesWithOneAddress_TalkThroughARelayThatSeesNothing()
    {
        TestHome home = AddHome(1);
        MeshMachine hub = await JoinAsync(_internet!, 9, "198.51.100.9/24");
        MeshMachine one = await JoinAsync(home.Lan, 1, "192.168.1.10/24");
        MeshMachine two = await JoinAsync(AddHome(2).Lan, 2, "192.168.1.10/24");
        MeshMachine beside = await JoinAsync(home.Lan, 3, "192.168.1.11/24");
        await UntilAsync(
            (hub, "3 direct"), (one, "2 direct, node2 via node9"), (beside, "2 direct, node2 via node9"),
            (two, "1 direct, node1 via node9, node3 via node9"));

        using PacketCapture outside = new(_internet!.Router), relay = new(hub.Network), inside = new(two.Network);
        foreach (MeshMachine other in (MeshMachine[])[two, hub, beside])
        {
            AssertTalk(one, other);
        }

        relay.Take();
        Assert.That(Arrives(one.Pod, two.Pod, two.Addresses[0]));
        Assert.That(inside.Take(), Does.Contain(Secret));
        Assert.That(relay.Take(), Is.Not.Empty.And.Not.Contains(Secret));
        Assert.That(outside.Take(), Is.Not.Empty.And.Not.Contains(Secret));
        Assert.That(one.Pod.Ip("link show eth0"), Does.Contain("mtu 1360 "));

        await UntilAsync(() => two.Misleading.SequenceEqual([beside.Name]) && beside.Misleading.Any());
        Assert.That(beside.Misleading, Is.EqualTo([two.Name]), "but not its neighbour, which has the same address");

        home.ForgetConnections();
        await UntilAsync(() => Arrives(two.Pod, one.Pod, one.Addresses[0], tries: 1));
        Assert.That(_machines.SelectMany(static each => each.Machine.Lines), Has.All.Contain("network is ready"));
    }

    [TestCase("198.51.100.{0}/24", false, 1360)]
    [TestCase("fd71::{0}/64", true, 1328)]
    public async Task Pair_WhoseWayBreaks_TakesOneRelayAfterAnother_AndReturns(string pattern, bool isIPv6, int mtu)
    {
        foreach (int number in (int[])[1, 2, 3, 4])
        {
            await JoinAsync(_internet!, number, pattern.Replace("{0}", $"{number}", StringComparison.Ordinal), isIPv6);
        }

        (MeshMachine one, MeshMachine two) = (_machines[0], _machines[1]);
        await UntilAsync([.. _machines.Select(static machine => (machine, "3 direct"))]);
        Assert.That(one.Pod.Ip("link show eth0"), Does.Contain($"mtu {mtu} "));

        // Only one direction breaks, so the other still carries the first messages of handshakes.
        string unreachable = $"blackhole {two.Machine.Node.Status.Addresses![0].Address}";
        one.Network.Ip($"route add {unreachable}");
        await UntilAsync(() => one.Peers.Contains("node2 via", StringComparison.Ordinal)
            && two.Peers.Contains("node1 via", StringComparison.Ordinal));
        AssertTalk(one, two);
        await StepAsync();

        MeshMachine used = _machines.Single(machine => one.Peers.EndsWith(machine.Name, StringComparison.Ordinal));
        MeshMachine spare = _machines[2..].Single(machine => machine != used);
        used.Network.Ip("link set eth0 down");
        await UntilAsync(
            (one, $"1 direct, node2 via {spare.Name}, {used.Name} silent"),
            (two, $"1 direct, node1 via {spare.Name}, {used.Name} silent"));
        AssertTalk(one, two);

        one.Network.Ip($"route del {unreachable}");
        await UntilAsync((one, $"2 direct, {used.Name} silent"), (two, $"2 direct, {used.Name} silent"));
        spare.Network.Ip("link set eth0 down");
        AssertTalk(one, two);
    }

    [Test]
    public async Task Relay_OnANarrowPath_CarriesLargeResponses_AndSoDoesTheDirectWay()
    {
        MeshMachine hub = await JoinAsync(_internet!, 9, "198.51.100.9/24");
        MeshMachine one = await JoinAsync(AddHome(1).Lan, 1, "192.168.1.10/24");
        MeshMachine two = await JoinAsync(AddHome(2).Lan, 2, "192.168.1.10/24");
        await UntilAsync((hub, "2 direct"), (one, "1 direct, node2 via node9"), (two, "1 direct, node1 via node9"));

        NarrowPaths.Limit(hub.Network, 1420);
        // A packet of 1360 bytes fits directly, and one of 1296 with its padding and the relayed way's headers.
        await NarrowPaths.ProbeUntilAsync(
            _machines.Select(machine => machine.Machine.OptionsFor(Nodes)),
            () => _machines.TrueForAll(machine => NarrowPaths.MtusOf(machine.Machine)
                == (machine == hub ? "1360 1360 1360 1360" : "1296 1360 1296 1360")));
        await StepAsync();

        foreach (MeshMachine other in (MeshMachine[])[two, hub])
        {
            Assert.That(other.Addresses.Select(to => Packets.Tcp(one.Pod, other.Pod, to)), Is.EqualTo(one.Addresses));
        }
    }

    [Test]
    public async Task Peer_WhosePublicNameGetsAnotherAddress_IsFoundThere_ThoughItsNodeSaysNothing()
    {
        MeshMachine hub = await JoinAsync(_internet!, 9, "198.51.100.9/24");
        MeshMachine hidden = await JoinAsync(AddHome(1).Lan, 1, "192.168.1.10/24");
        hidden.Names["hub.example"] = "198.51.100.9";
        Node node = await _cluster!.Client.GetAsync<Node>("", hub.Name);
        node.Status.Addresses!.Add(new() { Type = "ExternalDNS", Address = "hub.example" });
        await _cluster.Client.UpdateStatusAsync(node);
        await UntilAsync((hub, "1 direct"), (hidden, "1 direct"));

        hub.Network.Ip(
            "address del 198.51.100.9/24 dev eth0",
            "address add 198.51.100.10/24 dev eth0",
            "route add default via 198.51.100.254");
        await UntilAsync((hidden, "0 direct, node9 silent"));
        hidden.Names["hub.example"] = "198.51.100.10";

        await UntilAsync(() => Arrives(hidden.Pod, hub.Pod, hub.Addresses[0], tries: 1));
    }

    [Test]
    public async Task Devices_OutliveTheProcess_LeakNothingWhenTheyDie_AndGoWithTheNode()
    {
        MeshMachine hub = await JoinAsync(_internet!, 9, "198.51.100.9/24");
        MeshMachine hidden = await JoinAsync(AddHome(1).Lan, 1, "192.168.1.10/24");
        await UntilAsync((hub, "1 direct"), (hidden, "1 direct"));
        string state = hub.Wg($"show {hub.Devices.Direct} endpoints");

        hidden.Stop();
        hub.Start();
        for (int step = 0; step < 40; step++)
        {
            await StepAsync();
        }

        Assert.That(hub.Wg($"show {hub.Devices.Direct} endpoints"), Is.EqualTo(state).And.Contains("198.51.100.101"));
        AssertTalk(hub, hidden);

        hub.Stop();
        await BreakDevicesAsync(hub);
        using (var capture = new PacketCapture(_internet!.Router))
        {
            Assert.That(hidden.Addresses.Select(address => Arrives(hub.Pod, hidden.Pod, address)), Has.All.False);
            Assert.That(capture.Take(), Does.Not.Contain(Secret));
            Assert.That(hub.Network.Ip("route show 10.244.1.0/24"), Does.StartWith("unreachable"));
        }

        hub.Start();
        hidden.Start();
        await UntilAsync(() => Arrives(hub.Pod, hidden.Pod, hidden.Addresses[0], tries: 1));
        await BreakDevicesAsync(hub);
        await UntilAsync(() => Arrives(hub.Pod, hidden.Pod, hidden.Addresses[0], tries: 1));

        hub.Stop();
        await hub.WithdrawAsync();
        await UntilAsync(() => hub.FindProcesses().Length == 0);
        Assert.That(hub.Network.Ip("link") + hub.Network.Execute("nft", ["list ruleset"]), Does.Not.Match("wg|wire"));
        Assert.That(Directory.GetFiles(hub.Machine.Folder, "wireguard*"), Is.Empty);
        Assert.That(File.Exists($"/var/run/wireguard/{hub.Devices.Direct}.sock"), Is.False);
    }

    [Test]
    public async Task Node_ThatRebootsWhileNoMasterAnswers_SendsNothingInTheClear()
    {
        MeshMachine hub = await JoinAsync(_internet!, 9, "198.51.100.9/24");
        MeshMachine hidden = await JoinAsync(AddHome(1).Lan, 1, "192.168.1.10/24");
        await AnnotateAsync(_cluster!.Client, hub, WellKnown.ClusterRangesAnnotation, "10.244.0.0/16");
        await UntilAsync((hub, "1 direct"), (hidden, "1 direct"));
        await UntilAsync(() => hub.Network.Ip("route show 10.244.0.0/16").Length > 0);

        hub.Stop();
        await BreakDevicesAsync(hub);
        hub.StartAlone();

        using var capture = new PacketCapture(_internet!.Router);
        Assert.That(Arrives(hub.Pod, hidden.Pod, hidden.Addresses[0]), Is.False);
        Assert.That(capture.Take(), Does.Not.Contain(Secret));
        Assert.That(hub.Network.Ip("route show 10.244.0.0/16"), Does.StartWith("unreachable"));

        hub.Start(PodNetworkMode.Vxlan);
        await UntilAsync(() => Directory.GetFiles(hub.Machine.Folder, "wireguard-ranges").Length == 0);
    }

    [Test]
    public async Task Rotation_ReplacesTheKeys_AlsoOfANodeThatWasOff()
    {
        MeshMachine hub = await JoinAsync(_internet!, 9, "198.51.100.9/24");
        MeshMachine one = await JoinAsync(AddHome(1).Lan, 1, "192.168.1.10/24");
        MeshMachine off = await JoinAsync(AddHome(2).Lan, 2, "192.168.1.10/24");
        (MeshMachine, string)[] whole =
            [(hub, "2 direct"), (one, "1 direct, node2 via node9"), (off, "1 direct, node1 via node9")];
        await UntilAsync(whole);
        string[] old = [.. _machines.Select(KeysOf).SelectMany(static keys => (string[])[keys!.Direct, keys.Relayed])];

        off.Stop();
        foreach (MeshMachine machine in _machines)
        {
            await AnnotateAsync(_cluster!.Client, machine, WellKnown.WireGuardRotationAnnotation, "second");
        }

        await UntilAsync(() => KeysOf(hub)!.Rotation + KeysOf(one)!.Rotation == "secondsecond");
        await UntilAsync(() => Arrives(one.Pod, hub.Pod, hub.Addresses[0], tries: 1));
        off.Start();
        await UntilAsync(() => KeysOf(off)!.Rotation == "second");
        await StepAsync();
        await UntilAsync(whole);

        AssertTalk(one, off);
        foreach (MeshMachine machine in _machines)
        {
            string shown = machine.Wg($"show {machine.Devices.Direct}") + machine.Wg($"show {machine.Devices.Relayed}");
            Assert.That(old.Where(shown.Contains), Is.Empty);
            Assert.That(shown, Does.Contain(KeysOf(machine)!.Direct));
            Assert.That(
                File.GetUnixFileMode(NodeKeys.PathIn(machine.Machine.Folder)),
                Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        }
    }

    [Test]
    public async Task Node_ThatCannotStoreNewKeys_StillLearnsThoseOfTheOthers()
    {
        MeshMachine hub = await JoinAsync(_internet!, 9, "198.51.100.9/24");
        MeshMachine full = await JoinAsync(_internet!, 1, "198.51.100.1/24");
        await UntilAsync((hub, "1 direct"), (full, "1 direct"));
        File.Delete(NodeKeys.PathIn(full.Machine.Folder));
        Directory.CreateDirectory(NodeKeys.PathIn(full.Machine.Folder));

        foreach (MeshMachine machine in (MeshMachine[])[full, hub])
        {
            await AnnotateAsync(_cluster!.Client, machine, WellKnown.WireGuardRotationAnnotation, "second");
        }

        await UntilAsync(() => KeysOf(hub)!.Rotation == "second");
        await UntilAsync(() => Arrives(full.Pod, hub.Pod, hub.Addresses[0], tries: 1));
        Assert.That(full.Machine.Lines, Has.Some.Contains("keeps its old WireGuard keys"));
    }

    [Test]
    public async Task Keys_ThatARestoreBringsBack_AreWithdrawnAgain()
    {
        MeshMachine node = await JoinAsync(_internet!, 1, "198.51.100.1/24");
        await UntilAsync(() => KeysOf(node) is not null);
        string keys = $"{KeysOf(node)}";
        node.Stop();
        using var stop = new CancellationTokenSource();
        Task stayingOut = node.StayOutAsync(stop.Token);
        await UntilAsync(() => KeysOf(node) is null);

        await AnnotateAsync(_cluster!.Client, node, WellKnown.WireGuardKeysAnnotation, keys);
        await AnnotateAsync(_cluster.Client, node, "restored", "yes");

        await UntilAsync(() => KeysOf(node) is null
            && Nodes.Lister.Find("", node.Name)!.Metadata.Annotations?.ContainsKey("restored") == true);
        await stop.CancelAsync();
        await Assert.CatchAsync<OperationCanceledException>(() => stayingOut);
    }

    [Test]
    public async Task StolenNode_SpeaksOnlyForItself()
    {
        MeshMachine thief = await JoinAsync(_internet!, 1, "198.51.100.1/24");
        MeshMachine victim = await JoinAsync(_internet!, 2, "198.51.100.2/24");
        MeshMachine target = await JoinAsync(_internet!, 3, "198.51.100.3/24");
        await UntilAsync([.. _machines.Select(static machine => (machine, "2 direct"))]);
        thief.Stop();
        thief.Network.Execute("nft", [MeshGuard.Removal]);
        thief.Network.Ip($"address add {victim.Addresses[0]}/32 dev lo");
        target.Network.Set("ipv4/conf/all/rp_filter", "0");
        target.Network.Set("ipv4/conf/eth0/rp_filter", "0");
        string pod = target.Addresses[0];

        Assert.That(Arrives(thief.Network, target.Pod, pod, source: "10.244.1.0"), "from its own range");
        Assert.That(Arrives(thief.Network, target.Pod, pod, source: victim.Addresses[0]), Is.False, "from another");

        _internet!.Router.Set("ipv4/conf/all/rp_filter", "0");
        _internet.Router.Set("ipv4/conf/br0/rp_filter", "0");
        // The target would forward this to its network, if it came from anywhere else.
        _internet.Router.Ip("address add 192.0.2.1/32 dev lo");
        thief.Network.Ip($"route add 192.0.2.1 dev {thief.Devices.Direct}");
        thief.Wg($"set {thief.Devices.Direct} peer {KeysOf(target)!.Direct} allowed-ips 10.244.3.0/24,192.0.2.1/32");
        Assert.That(Arrives(thief.Network, _internet.Router, "192.0.2.1", source: "10.244.1.0"), Is.False, "beyond");

        thief.Network.Ip($"route add {pod} via 198.51.100.3");
        Assert.That(Arrives(thief.Network, target.Pod, pod, source: "198.51.100.1"), "in the clear, as a machine");
        Assert.That(Arrives(thief.Network, target.Pod, pod, source: victim.Addresses[0]), Is.False, "in the clear");

        // Both pass without the target's rules, which it writes again.
        target.Network.Execute("nft", [MeshGuard.Removal]);
        Assert.That(Arrives(thief.Network, _internet.Router, "192.0.2.1", source: "10.244.1.0"));
        Assert.That(Arrives(thief.Network, target.Pod, pod, source: victim.Addresses[0]));
        await UntilAsync(() => target.Network.Execute("nft", ["list tables"]).Length > 0);
        Assert.That(Arrives(thief.Network, target.Pod, pod, source: victim.Addresses[0]), Is.False, "after a repair");

        // It is the oldest node, and now claims the victim's keys, address, and an address of its range.
        ApiClient stolen = _cluster!.ClientOf(thief.Name);
        await AnnotateAsync(stolen, thief, WellKnown.WireGuardKeysAnnotation, $"{KeysOf(victim)}");
        Node claims = await stolen.GetAsync<Node>("", thief.Name);
        claims.Status.Addresses =
        [
            new() { Type = "InternalIP", Address = "10.244.2.7" },
            new() { Type = "ExternalIP", Address = "198.51.100.2" },
        ];
        await stolen.UpdateStatusAsync(claims);
        await UntilAsync(() => Nodes.Lister.Find("", thief.Name)!.Status.Addresses!.Count == 2);
        await StepAsync();

        AssertTalk(victim, target);
        Assert.That(target.Machine.Lines, Has.Some.Contain("node1 and node2 have published the same WireGuard key"));
    }

    [Test]
    public async Task NodePort_LeadsAPeerToPods_ButNotIntoTheNodesNetwork()
    {
        MeshMachine peer = await JoinAsync(_internet!, 1, "198.51.100.1/24");
        TestHome home = AddHome(1);
        MeshMachine target = await JoinAsync(home.Lan, 2, "192.168.1.10/24");
        await UntilAsync((peer, "1 direct"), (target, "1 direct"));
        bool Reaches(NetworkNamespace device, string address)
        {
            using Socket server = Packets.Bind(device, IPAddress.Parse(address), SocketType.Dgram);
            using Socket client = Packets.Open(peer.Network, IPAddress.Any, SocketType.Dgram);
            target.Network.Execute("nft", [
                "add table ip t; flush table ip t; add chain ip t ports { type nat hook prerouting priority -100; }; "
                + $"add rule ip t ports udp dport 30000 dnat to {server.LocalEndPoint}"]);
            return Enumerable.Range(0, 20).Any(_ => client.SendTo([1], IPEndPoint.Parse("10.244.2.0:30000")) > 0
                && server.Poll(TimeSpan.FromMilliseconds(30), SelectMode.SelectRead));
        }

        home.Lan.Router.Ip("route add 10.244.0.0/16 via 192.168.1.10");
        Assert.That(Reaches(target.Pod, target.Addresses[0]));
        Assert.That(Reaches(home.Lan.Router, "192.168.1.254"), Is.False);

        target.Network.Execute("nft", [MeshGuard.Removal]);
        Assert.That(Reaches(home.Lan.Router, "192.168.1.254"), "without the rules");
    }

    [Test]
    public async Task Node_ThatWasRemoved_IsNoLongerHeard()
    {
        MeshMachine removed = await JoinAsync(_internet!, 1, "198.51.100.1/24");
        MeshMachine other = await JoinAsync(_internet!, 2, "198.51.100.2/24");
        await UntilAsync((removed, "1 direct"), (other, "1 direct"));
        Assert.That(Arrives(removed.Pod, other.Pod, other.Addresses[0]));

        removed.Stop();
        await _cluster!.Client.DeleteAsync<Node>("", removed.Name);
        await UntilAsync((other, "0 direct"));

        Assert.That(Arrives(removed.Pod, other.Pod, other.Addresses[0]), Is.False);
        Assert.That(other.Wg($"show {other.Devices.Relayed} peers"), Is.Empty);
    }

    [Test]
    public async Task RunningCluster_ChangesOverAndBack_AndItsPodsKeepTheirMtu()
    {
        MeshMachine one = await JoinAsync(_internet!, 1, "198.51.100.1/24");
        MeshMachine two = await JoinAsync(_internet!, 2, "198.51.100.2/24");
        _machines.ForEach(static machine => machine.Start(PodNetworkMode.Vxlan));
        await StepAsync();
        using var capture = new PacketCapture(_internet!.Router);
        Assert.That(Arrives(one.Pod, two.Pod, two.Addresses[0]));
        Assert.That(capture.Take(), Does.Contain(Secret));

        one.Start();
        await UntilAsync(() => two.Network.Ip("route show 10.244.1.0/24").StartsWith("unr", StringComparison.Ordinal));
        Assert.That(Arrives(one.Pod, two.Pod, two.Addresses[0]), Is.False);
        Assert.That(Arrives(two.Pod, one.Pod, one.Addresses[0]), Is.False);
        Assert.That(one.Network.Ip("link show type vxlan"), Is.Empty);

        two.Start();
        await UntilAsync((one, "1 direct"), (two, "1 direct"));
        Assert.That(one.Pod.Ip("link show eth0"), Does.Contain("mtu 1450 "));
        Assert.That(two.Addresses.Select(address => Packets.Tcp(one.Pod, two.Pod, address)), Is.EqualTo(one.Addresses));
        Assert.That(Arrives(one.Pod, two.Pod, two.Addresses[0]));
        Assert.That(capture.Take(), Does.Not.Contain(Secret));

        foreach (MeshMachine machine in _machines)
        {
            machine.Start(PodNetworkMode.Vxlan);
            await machine.WithdrawAsync();
        }

        await UntilAsync(() => Arrives(one.Pod, two.Pod, two.Addresses[0], tries: 1));
        await UntilAsync(() => Arrives(two.Pod, one.Pod, one.Addresses[0], tries: 1));
        Assert.That(Packets.Tcp(one.Pod, two.Pod, two.Addresses[1]), Is.EqualTo(one.Addresses[1]));
    }

    /// <summary>Also from the node itself, whatever address a program there is bound to.</summary>
    private static void AssertTalk(MeshMachine one, MeshMachine other)
    {
        foreach ((string from, string to) in one.Addresses.Zip(other.Addresses))
        {
            Assert.That(Packets.Tcp(one.Pod, other.Pod, to), Is.EqualTo(from));
            Assert.That(Packets.Udp(other.Pod, one.Pod, from), Is.EqualTo(to));
            Assert.That(Arrives(one.Pod, other.Pod, to));
            Assert.That(Packets.Tcp(one.Network, other.Pod, to), Does.Match(@"(\.0|::)$"));
        }

        string own = one.Machine.Node.Status.Addresses![0].Address;
        string pod = other.Addresses.Single(address => address.Contains(':') == own.Contains(':'));
        Assert.That(Arrives(one.Network, other.Pod, pod, source: own));
    }

    /// <summary>Sends <see cref="Secret"/> until it arrives, each 30 ms.</summary>
    private static bool Arrives(
        NetworkNamespace from, NetworkNamespace to, string address, string? source = null, int tries = 20)
    {
        using Socket server = Packets.Bind(to, IPAddress.Parse(address), SocketType.Dgram);
        using Socket client = source is null ? Packets.Open(from, IPAddress.Parse(address), SocketType.Dgram)
            : Packets.Bind(from, IPAddress.Parse(source), SocketType.Dgram);
        return Enumerable.Range(0, tries).Any(_ =>
            client.SendTo(Encoding.ASCII.GetBytes(Secret), server.LocalEndPoint!) > 0
            && server.Poll(TimeSpan.FromMilliseconds(30), SelectMode.SelectRead));
    }

    private static Task AnnotateAsync(ApiClient client, MeshMachine machine, string key, string value) =>
        client.PatchAsync(
            machine.Machine.Node,
            Encoding.UTF8.GetBytes($$"""{"metadata":{"annotations":{"{{key}}":"{{value}}"} } }"""),
            PatchType.Merge);

    private static async Task BreakDevicesAsync(MeshMachine machine)
    {
        foreach (int id in machine.FindProcesses())
        {
            using var process = Process.GetProcessById(id);
            process.Kill();
        }

        // The kernel's own devices have no process.
        machine.Network.Execute(
            "sh", ["-c", $"ip link del {machine.Devices.Direct}; ip link del {machine.Devices.Relayed}; true"]);
        while (machine.FindProcesses().Length > 0)
        {
            await Task.Delay(20);
        }
    }

    private PublishedKeys? KeysOf(MeshMachine machine) => PublishedKeys.Of(Nodes.Lister.Find("", machine.Name)!);

    private TestHome AddHome(int number)
    {
        var home = new TestHome(_internet!, $"198.51.100.{100 + number}/24");
        _networks.Add(home);
        return home;
    }

    private async Task<MeshMachine> JoinAsync(TestLan lan, int number, string address, bool isIPv6First = false)
    {
        var machine = new MeshMachine(new RoutedMachine(lan, number, address), _cluster!, Nodes, _time);
        _machines.Add(machine);
        Node node = machine.Machine.Node;
        if (isIPv6First)
        {
            node.Spec.PodCIDRs!.Reverse();
            node.Spec.PodCIDR = node.Spec.PodCIDRs[0];
        }

        await _cluster!.Client.CreateAsync(node);
        while (Nodes.Lister.Find("", machine.Name) is null)
        {
            await Task.Delay(5);
        }

        machine.Start();
        return machine;
    }

    private async Task StepAsync()
    {
        foreach (MeshMachine machine in _machines)
        {
            await machine.StepAsync();
        }

        await Task.Delay(10);
        _time.Advance(TimeSpan.FromSeconds(1));
    }

    private async Task UntilAsync(params (MeshMachine Machine, string Peers)[] expected) =>
        await UntilAsync(() => expected.All(static each => each.Machine.Peers == each.Peers));

    private async Task UntilAsync(Func<bool> holds)
    {
        for (int step = 0; step == 0 || !holds(); step++)
        {
            Assert.That(step, Is.LessThan(150), () => string.Join('\n', _machines.Select(
                static each => $"{each.Name}: {each.Peers}\n{string.Join('\n', each.Machine.Lines)}")));
            await StepAsync();
        }
    }
}
