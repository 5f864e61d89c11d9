using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Keelson.Client.Caches;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Routes;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: pods of all nodes reach each other by their own addresses, and nothing else is harmed.</summary>
[Category("System")]
public sealed class PodNetworkTests
{
    private const string OtherPlugin = """{"cniVersion":"1.0.0","name":"other","plugins":[{"type":"bridge"}]}""";

    private readonly List<RoutedMachine> _machines = [];
    private TestCluster? _cluster;
    private TestLan? _lan;

    private SharedInformer<Node> Informer => _cluster!.Informers.For<Node>();

    private Node[] Nodes => [.. _machines.Select(static machine => machine.Node)];

    [OneTimeSetUp]
    public async Task StartClusterAsync()
    {
        NetworkNamespace.IgnoreIfImpossible();
        _cluster = await TestCluster.StartAsync();
    }

    [OneTimeTearDown]
    public async Task StopClusterAsync() => await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);

    [SetUp]
    public void MakeLan() => _lan = new TestLan("192.168.1.254/24", "192.168.2.254/24", "fd71::fe/64", "fd72::fe/64");

    [TearDown]
    public void RemoveMachines()
    {
        _machines.ForEach(static machine => machine.Dispose());
        _machines.Clear();
        _lan?.Dispose();
    }

    [TestCase("Auto", "192.168.1.1/24 fd71::1/64", "192.168.1.2/24 fd71::2/64", "eth0", 1450)]
    [TestCase("Routes", "192.168.1.1/24 fd71::1/64", "192.168.1.2/24 fd71::2/64", "eth0", 1500)]
    [TestCase("Vxlan", "192.168.1.1/24", "192.168.1.2/24", "vxlan.keelson", 1450)]
    [TestCase("Auto", "192.168.1.1/24 fd71::1/64", "192.168.2.2/24 fd72::2/64", "vxlan.keelson", 1450)]
    [TestCase("Auto", "fd71::1/64", "fd72::2/64", "vxlan6.keelson", 1430)]
    public void Pods_OfTwoNodes_ReachEachOther(string mode, string first, string second, string link, int mtu)
    {
        RoutedMachine one = Join(1, first), two = Join(2, second);
        _machines.ForEach(machine => Start(machine, Enum.Parse<PodNetworkMode>(mode)));

        foreach ((string from, string to) in one.StartPod().Zip(two.StartPod()))
        {
            Assert.That(Packets.Tcp(one.Pod, two.Pod, to), Is.EqualTo(from));
            Assert.That(Packets.Udp(two.Pod, one.Pod, from), Is.EqualTo(to));
            Assert.That(() => Packets.Tcp(one.Network, two.Pod, to), Throws.Nothing);
            Assert.That(one.Network.Ip($"route get {to}"), Does.Contain($"dev {link} "));
        }

        Assert.That(one.Pod.Ip("link show eth0"), Does.Contain($"mtu {mtu} "));
        Assert.That(one.Lines, Has.One.Items.And.All.Contain("the pod network is ready"));
    }

    [TestCase("192.168.1.2/24 fd71::2/64", "1400 1400")]
    [TestCase("192.168.2.2/24 fd72::2/64", "1350 1350")]
    public async Task Path_ThatSilentlyDropsLargePackets_GetsItsMtu_UntilItIsWideAgain(string second, string mtus)
    {
        RoutedMachine one = Join(1, "192.168.1.1/24 fd71::1/64"), two = Join(2, second);
        List<PodNetwork> networks = _machines.ConvertAll(machine => Start(machine));
        (string[] from, string[] to) = (one.StartPod(), two.StartPod());
        Task UntilMtusAsync(string expected) => NarrowPaths.ProbeUntilAsync(
            _machines.Select(machine => machine.OptionsFor(Informer)),
            () => _machines.TrueForAll(machine => NarrowPaths.MtusOf(machine) == expected));

        _machines.ForEach(static machine => NarrowPaths.Limit(machine.Network, 1400));
        await UntilMtusAsync(mtus);
        networks.ForEach(network => network.Sync(Nodes));

        Assert.That(NarrowPaths.MtusOf(one), Is.EqualTo(mtus));
        Assert.That(to.Select(address => Packets.Tcp(one.Pod, two.Pod, address)), Is.EqualTo(from));

        _machines.ForEach(static machine => machine.Network.Execute("nft", ["delete table inet narrow"]));
        await UntilMtusAsync("");
    }

    [Test]
    public async Task GivenMtu_HoldsForPodsAndRoutes_WithoutAnyReply()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24 fd71::1/64");
        Join(2, "192.168.1.2/24 fd71::2/64").Network.Ip("link set eth0 down");
        PodNetworkOptions options = one.OptionsFor(Informer) with { Mtu = 1300 };
        new PodNetwork(options).Sync(Nodes);
        one.StartPod();

        await NarrowPaths.ProbeUntilAsync([options], () => NarrowPaths.MtusOf(one) == "1300 1300");

        Assert.That(one.Pod.Ip("link show eth0"), Does.Contain("mtu 1300 "));
    }

    [Test]
    public void Tunnel_IsMadeOnlyOnceItIsGuarded()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Join(2, "192.168.2.2/24");
        var guard = new TaskCompletionSource();
        var network = new PodNetwork(one.OptionsFor(Informer) with { WhenGuarded = () => guard.Task });

        network.Sync(Nodes);
        Assert.That((network.Vxlan?.Port, one.Network.Ip("link show type vxlan")), Is.EqualTo((8472, "")));

        guard.SetResult();
        network.Sync(Nodes);
        Assert.That(one.State, Does.Contain("10.244.2.0/24 via 10.244.2.0 dev vxlan.keelson"));
    }

    [TestCase("192.168.1.2/24", 0)]
    [TestCase("192.168.2.2/24", 1)]
    public void HiddenNode_WithAPeerInAnotherNetwork_AsksForWireGuard(string other, int lines)
    {
        RoutedMachine hidden = Join(1, "192.168.1.1/24");
        Join(2, other);
        new PodNetwork(hidden.OptionsFor(Informer) with { IsHidden = static () => true }).Sync(Nodes);

        Assert.That(hidden.Lines, Has.Exactly(lines).Contains("--pod-network wireguard"));
    }

    [Test]
    public async Task Nodes_ThatJoinAndLeave_AreFollowed()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24"), two = Join(2, "192.168.1.2/24"), far = Join(3, "192.168.2.3/24");
        using var stop = new CancellationTokenSource();
        Task[] loops =
        [
            .. _machines.Select(machine => machine.OptionsFor(Informer) with { Time = new FakeTimeProvider() })
                .Select(options => new PodNetwork(options).RunAsync(stop.Token)),
        ];
        _cluster!.Informers.Start();
        foreach (Node node in Nodes)
        {
            await _cluster.Client.CreateAsync(node);
        }

        await UntilAsync(() => _machines.TrueForAll(static machine => File.Exists(machine.ConfigurationFile)
            && machine.State.Split('\n').Count(static line => line.Contains(" via ", StringComparison.Ordinal)) == 4));
        _machines.ForEach(static machine => machine.StartPod());
        Assert.That(Packets.Tcp(one.Pod, two.Pod, "10.244.2.2"), Is.EqualTo("10.244.1.2"));
        Assert.That(Packets.Tcp(far.Pod, one.Pod, "10.244.1.2"), Is.EqualTo("10.244.3.2"));
        Assert.That(Packets.Udp(two.Pod, far.Pod, "fd00:3::2"), Is.EqualTo("fd00:2::2"));

        // Only a full sync would bring this route back.
        one.Network.Ip("route del 10.244.2.0/24");
        await _cluster.Client.CreateAsync(Join(4, "192.168.2.4/24").Node);
        await UntilAsync(() => one.State.Contains("fd00:4::/64 via", StringComparison.Ordinal));
        Assert.That(one.State, Does.Not.Contain("10.244.2.0/24"));
        Assert.That(one.Network.Execute("bridge", ["fdb"]), Does.Contain("dst 192.168.2.4"));
        await _cluster.Client.DeleteAsync<Node>("", "node4");
        await UntilAsync(() => !one.State.Contains("fd00:4:", StringComparison.Ordinal));
        Assert.That(one.State, Does.Not.Contain("10.244.4."));
        Assert.That(one.Network.Execute("bridge", ["fdb"]), Does.Not.Contain("dst 192.168.2.4"));

        await _cluster.Client.DeleteAsync<Node>("", "node3");
        await UntilAsync(() => one.State is var state
            && !state.Contains("10.244.3.", StringComparison.Ordinal)
            && !state.Contains("fd00:3:", StringComparison.Ordinal));
        Assert.That(Packets.Tcp(one.Pod, two.Pod, "fd00:2::2"), Is.EqualTo("fd00:1::2"));
        await stop.CancelAsync();
        Assert.That(() => Task.WhenAll(loops), Throws.InstanceOf<OperationCanceledException>());
    }

    [TestCase("10.244.1.99")]
    [TestCase("fd00:1::99")]
    public void Packet_ToAnUnusedAddressOfTheNode_DoesNotLeave(string address)
    {
        RoutedMachine one = Join(1, "192.168.1.1/24 fd71::1/64");
        Start(one);
        using Socket client = Packets.Open(one.Network, IPAddress.Parse(address), SocketType.Dgram);

        Assert.That(
            () => client.SendTo([1], new IPEndPoint(IPAddress.Parse(address), 9)),
            Throws.TypeOf<SocketException>().With.Property("SocketErrorCode").EqualTo(SocketError.HostUnreachable));
    }

    [Test]
    public void Restart_ChangesNothing_AndCorrectsDrift()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Join(2, "192.168.1.2/24");
        Join(3, "192.168.2.3/24");
        Start(one);
        string before = one.State;
        one.Network.Ip("route add 10.9.0.0/24 via 192.168.1.9");

        // Without the right to change anything, each write would be an error.
        var again = new PodNetwork(one.OptionsFor(Informer) with { OnNode = work => WithoutRights(one, work) });
        again.Sync(Nodes);
        Assert.That(one.Lines, Has.One.Items);

        one.Network.Ip(
            "route del 10.244.2.0/24",
            "route add 10.244.8.0/24 via 192.168.1.8 proto 107",
            "link set vxlan.keelson down");
        Start(one);
        Assert.That(one.State.Split('\n'), Is.EquivalentTo(before.Split('\n')));
        Assert.That(one.Network.Ip("route"), Does.Contain("10.9.0.0/24"));
    }

    [Test]
    public void Node_ThatMovesToAnotherLink_IsReachedThere()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24 fd71::1/64");
        Join(2, "192.168.1.2/24 fd71::2/64");
        PodNetwork network = Start(one);
        string[] own = one.StartPod();
        foreach (string addresses in new[] { "192.168.2.2/24 fd72::2/64", "192.168.2.3/24" })
        {
            RoutedMachine moved = Join(2, addresses);
            Node[] nodes = [one.Node, moved.Node];
            network.Sync(nodes);
            new PodNetwork(moved.OptionsFor(Informer)).Sync(nodes);

            Assert.That(moved.StartPod().Select(to => Packets.Tcp(one.Pod, moved.Pod, to)), Is.EqualTo(own));
        }

        Assert.That(one.Lines, Has.One.Items);
    }

    [Test]
    public void Node_WithoutRights_SaysSoOnce()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        var network = new PodNetwork(one.OptionsFor(Informer) with { OnNode = work => WithoutRights(one, work) });

        Assert.That(network.Sync(Nodes) && network.Sync(Nodes));

        Assert.That(one.Lines, Has.One.Items.And.All.Contain("Operation not permitted; run as root"));
        Assert.That(one.ConfigurationFile, Does.Not.Exist);
    }

    [Test]
    public void OtherPlugin_ThatIsThere_LeavesTheMachineUntouched()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Join(2, "192.168.2.2/24");
        Directory.CreateDirectory(one.Folders.Configuration);
        File.WriteAllText(Path.Combine(one.Folders.Configuration, "10-other.conflist"), OtherPlugin);

        PodNetwork network = Start(one);
        network.Remove();

        Assert.That(network.IsOurs, Is.False);
        Assert.That(one.State + one.Network.Get("ipv4/ip_forward"), Is.EqualTo("0"));
        Assert.That(Directory.GetFiles(one.Folder, "*", SearchOption.AllDirectories), Has.One.Items);
        Assert.That(one.Lines, Has.One.Items.And.All.Contain("10-other.conflist"));
    }

    [Test]
    public void OtherPlugin_ThatComesLater_TakesOverAndOutlastsItsUpgrade()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Join(2, "192.168.2.2/24");
        PodNetwork network = Start(one);
        string other = Path.Combine(one.Folders.Configuration, "10-other.conflist");
        File.WriteAllText(other, """{"type":"multus","delegates":[{"plugins":[{"type": "keelson"}]}]}""");
        Assert.That(network.Sync(Nodes) && network.IsOurs);

        File.WriteAllText(other, OtherPlugin);
        network.Sync(Nodes);
        File.Delete(other);

        Assert.That(network.Sync(Nodes) || network.IsOurs, Is.False);
        Assert.That(one.State, Is.Empty);
        Assert.That(one.ConfigurationFile, Does.Not.Exist);
    }

    [Test]
    public void OtherPlugin_ThatGoes_GivesTheNetworkBack([Values] bool hasPod)
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Join(2, "192.168.1.2/24");
        var time = new FakeTimeProvider();
        var network = new PodNetwork(one.OptionsFor(Informer) with { Time = time });
        network.Sync(Nodes);
        if (hasPod)
        {
            one.StartPod();
        }

        string other = Path.Combine(one.Folders.Configuration, "10-other.conflist");
        File.WriteAllText(other, OtherPlugin);
        network.Sync(Nodes);

        File.Delete(other);
        Assert.That(network.Sync(Nodes), Is.EqualTo(hasPod));
        time.Advance(TimeSpan.FromSeconds(50));

        Assert.That(network.Sync(Nodes) && network.IsOurs);
        Assert.That(one.State, Does.Contain("10.244.2.0/24"));
        Assert.That(one.ConfigurationFile, Does.Exist);
    }

    [Test]
    public void OtherPlugin_ThatComesLater_FindsNoAddressOnPodsLinks_WhichWorkAgainWhenItGoes()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24"), two = Join(2, "192.168.1.2/24");
        PodNetwork network = Start(one);
        Start(two);
        (string from, string to) = (one.StartPod()[0], two.StartPod()[0]);
        string sandbox = "pod", other = Path.Combine(one.Folders.Configuration, "10-other.conflist");
        Assert.That((network.FindPlugins()?.Used, network.IsStranded(sandbox)), Is.EqualTo(("keelson", false)));

        File.WriteAllText(other, OtherPlugin);
        network.Sync(Nodes);
        Assert.That((network.FindPlugins()?.Used, network.IsStranded(sandbox)), Is.EqualTo(("bridge", true)));
        Assert.That(network.IsStranded("one of the other plugin"), Is.False);
        Assert.That(one.Network.Execute("ip", ["-4", "address"]), Does.Not.Contain("keel"));

        File.Delete(other);
        Assert.That(Start(one).IsStranded(sandbox), Is.False);
        Assert.That(Packets.Tcp(one.Pod, two.Pod, to), Is.EqualTo(from));
    }

    [Test]
    public void Links_ThatFlannelHasLeft_Stay_AndTheirRemovalIsAdvised()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        one.Network.Ip(
            "link add flannel.1 type vxlan id 1 dstport 8472", "addr add 10.244.1.0/32 dev flannel.1",
            "link add cni0 type bridge", "addr add 10.244.1.1/24 dev cni0");

        PodNetwork network = Start(one);

        Assert.That(one.Lines, Has.One.Contains("`ip link delete flannel.1; ip link delete cni0`"));
        one.Network.Ip("link delete flannel.1", "link delete cni0");
        network.Sync(Nodes);
        Assert.That(one.Solved, Has.One.Contains("flannel.1"));
        Assert.That(one.ConfigurationFile, Does.Exist);
    }

    [Test]
    public void Edits_OfOurFile_Outlast_AnotherPlugin_AndARepair()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        PodNetwork network = Start(one);
        one.StartPod();
        JsonNode list = JsonNode.Parse(File.ReadAllText(one.ConfigurationFile))!;
        list["plugins"]!.AsArray().Add(JsonNode.Parse("""{"type":"bandwidth"}"""));
        File.WriteAllText(one.ConfigurationFile, $"{list}");
        string other = Path.Combine(one.Folders.Configuration, "10-other.conflist");

        File.WriteAllText(other, OtherPlugin);
        network.Sync(Nodes);
        File.Delete(other);
        network.Sync(Nodes);
        Assert.That(File.ReadAllText(one.ConfigurationFile), Does.Contain("bandwidth"));

        File.WriteAllText(one.ConfigurationFile, "a mistake");
        network.Sync(Nodes);
        Assert.That(File.ReadAllText($"{one.ConfigurationFile}.damaged"), Is.EqualTo("a mistake"));
    }

    [Test]
    public void Removal_ForAnotherDirectory_LeavesTheNetwork()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Start(one);
        one.StartPod();
        string before = one.State;

        one.Network.Run(() => new NetworkRemoval($"{one.Folder}/other", TimeProvider.System, one)
            .RunAsync(one.Folders).GetAwaiter().GetResult());

        Assert.That(one.State, Is.EqualTo(before));
        Assert.That(one.ConfigurationFile, Does.Exist);
        Assert.That(one.Lines, Has.One.Contains($"belongs to the node in {one.Folder}"));
    }

    [TestCase("nerdctl-bridge.conflist", OtherPlugin)]
    [TestCase("87-podman-bridge.conflist", """{"plugins":[{"type":"bridge","bridge":"cni-podman0"}]}""")]
    [TestCase("99-loopback.conf", """{"type":"loopback"}""")]
    [TestCase("empty.json", "")]
    public void File_ThatIsNoPodNetwork_ComesAfterOurs(string name, string text)
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        PodNetwork network = Start(one);
        string ours = File.ReadAllText(one.ConfigurationFile);
        IEnumerable<string> ReadFolder() =>
            Directory.GetFiles(one.Folders.Configuration).Order(StringComparer.Ordinal).Select(File.ReadAllText);

        File.WriteAllText(Path.Combine(one.Folders.Configuration, name), text);

        Assert.That(network.Sync(Nodes) && Start(one).IsOurs);
        Assert.That(ReadFolder(), Is.EqualTo([ours, text]));
        network.Remove();
        Assert.That(ReadFolder(), Is.EqualTo([text]));
    }

    [Test]
    public void Node_WithANewAddress_IsFollowed([Values("Auto", "Vxlan")] string mode, [Values(1, 2)] int subnet)
    {
        RoutedMachine one = Join(1, "192.168.1.1/24"), two = Join(2, "192.168.1.2/24");
        List<PodNetwork> networks = _machines.ConvertAll(machine => Start(machine, Enum.Parse<PodNetworkMode>(mode)));
        (string from, string to) = (one.StartPod()[0], two.StartPod()[0]);

        two.Network.Ip(
            "addr del 192.168.1.2/24 dev eth0",
            $"addr add 192.168.{subnet}.9/24 dev eth0",
            $"route add default via 192.168.{subnet}.254");
        two.Node.Status.Addresses![0].Address = $"192.168.{subnet}.9";
        networks.ForEach(network => network.Sync(Nodes));

        Assert.That(Packets.Tcp(one.Pod, two.Pod, to), Is.EqualTo(from));
    }

    [Test]
    public void Remove_TakesAllOffTheMachine_ButOthersFiles()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Join(2, "192.168.2.2/24");
        string loopback = Path.Combine(Directory.CreateDirectory(one.Folders.Programs).FullName, "loopback");
        File.WriteAllText(loopback, "upstream's");
        PodNetwork network = Start(one);
        one.StartPod();
        Assert.That(Path.Combine(one.Folders.Programs, "keelson"), Does.Exist);
        one.Network.Ip("link add theirs type vxlan id 9 dstport 4789", "route add unreachable 10.9.0.0/24");

        network.Remove();

        Assert.That(one.Network.Ip("link", "route"), Does.Contain("theirs").And.Contain("10.9.0.0/24"));
        Assert.That(one.Network.Ip("addr", "route show table all"), Does.Not.Match("keel|10.244|fd00"));
        Assert.That(Directory.GetFiles(one.Folders.Configuration), Is.Empty);
        Assert.That(File.ReadAllText(Directory.GetFiles(one.Folders.Programs).Single()), Is.EqualTo("upstream's"));
    }

    [Test]
    public void Remove_SparesTheProgram_IfItIsKeptAmongThePlugins()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        string program = Path.Combine(Directory.CreateDirectory(one.Folders.Programs).FullName, "keelson");
        File.WriteAllText(program, "the only one");
        var network = new PodNetwork(one.OptionsFor(Informer) with { Program = program });
        network.Sync(Nodes);

        network.Remove();

        Assert.That(Directory.GetFiles(one.Folders.Programs), Is.EqualTo([program]));
    }

    [Test]
    public void Flannel_Settings_AreTaken()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        Join(2, "192.168.1.2/24");
        File.WriteAllText(one.OptionsFor(Informer).FlannelFile, """{"Backend":{"Type":"vxlan","VNI":7,"Port":4789}}""");

        Start(one);

        Assert.That(one.Network.Execute("ip", ["-d", "link"]), Does.Match("vxlan id 7 .*dstport 4789 "));
    }

    [Test]
    public void Forwarding_TurnedOn_KeepsRouterAdvertisements()
    {
        RoutedMachine one = Join(1, "192.168.1.1/24");
        one.Network.Set("ipv6/conf/all/forwarding", "0");
        one.Network.Set("ipv6/conf/eth0/accept_ra", "1");

        Start(one);

        Assert.That(one.Network.Get("ipv6/conf/eth0/forwarding"), Is.EqualTo("1"));
        Assert.That(one.Network.Get("ipv6/conf/eth0/accept_ra"), Is.EqualTo("2"));
    }

    private static async Task UntilAsync(Func<bool> holds)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!holds())
        {
            await Task.Delay(20, timeout.Token);
        }
    }

    /// <summary>Capabilities belong to a thread, and this one ends with the work.</summary>
    private static void WithoutRights(RoutedMachine machine, Action work) => machine.Network.Run(() =>
    {
        const int version3 = 0x20080522;
        Assert.That(SetCapabilities([version3, 0], new int[6]), Is.Zero);
        work();
    });

    [DllImport("libc", EntryPoint = "capset")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetCapabilities(int[] header, int[] sets);

    private RoutedMachine Join(int number, string addresses)
    {
        _machines.Add(new RoutedMachine(_lan!, number, addresses.Split(' ')));
        return _machines[^1];
    }

    private PodNetwork Start(RoutedMachine machine, PodNetworkMode mode = PodNetworkMode.Auto)
    {
        var network = new PodNetwork(machine.OptionsFor(Informer, mode));
        network.Sync(Nodes);
        return network;
    }
}
