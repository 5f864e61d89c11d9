using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Keelson.NodeAgent.Network.Cni;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: every pod gets addresses of its own that work, and leaves nothing behind.</summary>
[Category("System")]
public sealed class CniPluginTests
{
    private readonly List<NetworkNamespace> _networks = [];
    private string _folder = "";
    private NetworkNamespace _node = null!;

    [SetUp]
    public void MakeNode()
    {
        _folder = Directory.CreateTempSubdirectory("keelson-cni-").FullName;
        _node = NewNetwork();
    }

    [TearDown]
    public void RemoveNode()
    {
        _networks.ForEach(static ns => ns.Dispose());
        _networks.Clear();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public void Add_DualStack_ConnectsPodsAndNode()
    {
        CniCaller cni = Plugin("10.244.1.0/24", "fd00:1::/64");
        (NetworkNamespace one, NetworkNamespace two) = (NewNetwork(), NewNetwork());

        Assert.That(cni.Add(one, "one"), Is.EqualTo(new[] { "10.244.1.2", "fd00:1::2" }));
        Assert.That(cni.Add(two, "two"), Is.EqualTo(new[] { "10.244.1.3", "fd00:1::3" }));

        Assert.That(one.Ip("addr show eth0 scope global"), Does.Contain("mtu 1400").And.Not.Contain("tentative"));
        Assert.That(Packets.Tcp(one, two, "10.244.1.3"), Is.EqualTo("10.244.1.2"));
        Assert.That(Packets.Udp(one, two, "fd00:1::3"), Is.EqualTo("fd00:1::2"));
        Assert.That(Packets.Tcp(_node, two, "10.244.1.3"), Is.EqualTo("10.244.1.1"));
        Assert.That(Packets.Tcp(_node, one, "fd00:1::2"), Is.EqualTo("fd00:1::1"));
    }

    [Test]
    public void Packet_WithAnotherPodsSource_IsDropped()
    {
        _node.Set("ipv4/conf/all/rp_filter", "0");
        _node.Set("ipv4/conf/default/rp_filter", "0");
        CniCaller cni = Plugin("10.244.1.0/24");
        NetworkNamespace one = NewNetwork(), two = NewNetwork(), three = NewNetwork();
        var own = IPAddress.Parse(cni.Add(one, "one")[0]);
        var other = IPAddress.Parse(cni.Add(two, "two")[0]);
        using Socket server = Packets.Bind(three, IPAddress.Parse(cni.Add(three, "three")[0]), SocketType.Dgram);
        Packets.Udp(one, three, "10.244.1.4");
        one.Ip($"addr add {other} dev eth0");
        using Socket wrong = Packets.Bind(one, other, SocketType.Dgram);
        using Socket right = Packets.Bind(one, own, SocketType.Dgram);

        wrong.SendTo([1], server.LocalEndPoint!);
        right.SendTo([2, 2], server.LocalEndPoint!);

        Assert.That(server.Receive(new byte[8]), Is.EqualTo(2));
    }

    [TestCase("0.3.1", "4")]
    [TestCase("1.1.0", "")]
    public void Result_OfAVersion_NamesLinksAddressesAndRoutes(string version, string family)
    {
        CniCaller cni = Plugin("10.244.1.0/24");
        cni.Configuration["cniVersion"] = version;
        NetworkNamespace pod = NewNetwork();

        JsonNode result = cni.Succeed("ADD", "pod", pod.Path)!;

        JsonNode address = result["ips"]![0]!;
        JsonNode inside = result["interfaces"]![(int)address["interface"]!]!;
        JsonNode outside = result["interfaces"]![0]!;
        Assert.That(
            $"{result["cniVersion"]} {address["version"]} {address["address"]} {address["gateway"]}",
            Is.EqualTo($"{version} {family} 10.244.1.2/32 10.244.1.1"));
        Assert.That($"{inside["name"]} {inside["sandbox"]}", Is.EqualTo($"eth0 {pod.Path}"));
        Assert.That(pod.Ip("link show eth0"), Does.Contain($"ether {inside["mac"]} "));
        Assert.That(_node.Ip($"link show {outside["name"]}"), Does.Contain($"ether {outside["mac"]} "));
        Assert.That(result["routes"]!.ToJsonString(), Is.EqualTo("""[{"dst":"0.0.0.0/0","gw":"10.244.1.1"}]"""));
    }

    [Test]
    public void Addresses_GoRound_UntilTheRangeIsFull()
    {
        CniCaller cni = Plugin("10.244.1.0/29");
        Assert.That(cni.Add(NewNetwork(), "first"), Is.EqualTo(new[] { "10.244.1.2" }));
        cni.Succeed("DEL", "first");
        cni.Succeed("STATUS");

        string[] given = [.. "abcde".SelectMany(name => cni.Add(NewNetwork(), $"{name}"))];

        Assert.That(string.Concat(given.Select(static item => item[^1])), Is.EqualTo("34562"));
        NetworkNamespace late = NewNetwork();
        Assert.That(cni.Fail("ADD", "f", late.Path), Does.StartWith("100 all 5 addresses for pods in 10.244.1.0/29"));
        Assert.That(cni.Fail("STATUS"), Does.StartWith("50 "));
        Assert.That(late.Ip("link"), Does.Not.Contain("eth0"));
    }

    [Test]
    public void Addresses_AfterARebootOrALostFile_AreNeitherLostNorGivenTwice()
    {
        Plugin("10.244.1.0/30").Add(NewNetwork(), "before");
        _node = NewNetwork();
        CniCaller cni = Plugin("10.244.1.0/30");

        Assert.That(cni.Add(NewNetwork(), "after"), Is.EqualTo(new[] { "10.244.1.2" }));

        File.WriteAllText(Path.Combine(_folder, "addresses"), "\0\0\0");
        Assert.That(cni.Fail("ADD", "more", NewNetwork().Path), Does.StartWith("100 "));
    }

    [Test]
    public async Task Add_ManyAtOnce_GivesEachItsOwnAddress()
    {
        NetworkNamespace[] pods = [.. Enumerable.Range(0, 12).Select(_ => NewNetwork())];

        string[][] given = await Task.WhenAll(pods.Select((pod, index) => Task.Factory.StartNew(
            () => Plugin("10.244.1.0/28").Add(pod, $"{index}"),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

        Assert.That(given.Select(static item => item[0]), Is.Unique);
        Assert.That(File.ReadAllLines(Path.Combine(_folder, "addresses")), Has.Length.EqualTo(pods.Length + 1));
    }

    [Test]
    public void Delete_TwiceOrWithoutTheNamespace_Succeeds()
    {
        CniCaller cni = Plugin("10.244.1.0/24");
        NetworkNamespace pod = NewNetwork();
        cni.Add(pod);
        Assert.That(cni.Fail("ADD", "pod", pod.Path), Does.EndWith("already has eth0"));
        cni.Succeed("CHECK", "pod", pod.Path);

        cni.Succeed("DEL", "pod", Path.Combine(_folder, "gone"));
        cni.Succeed("DEL", "pod");

        Assert.That(_node.Ip("link", "route") + pod.Ip("link"), Does.Not.Match("keel|eth0|10.244"));
        Assert.That(cni.Fail("CHECK", "pod", pod.Path), Does.StartWith("3 "));
    }

    [Test]
    public void Check_WithoutTheDefaultRoute_SaysSo()
    {
        CniCaller cni = Plugin("10.244.1.0/24");
        NetworkNamespace pod = NewNetwork();
        cni.Add(pod);
        pod.Ip("route del default");

        Assert.That(cni.Fail("CHECK", "pod", pod.Path), Is.EqualTo("101 the link eth0 lacks the route to 0.0.0.0/0"));
    }

    [Test]
    public void Collect_RemovesWhatTheRuntimeDoesNotName()
    {
        CniCaller cni = Plugin("10.244.1.0/24");
        cni.Add(NewNetwork(), "kept");
        cni.Add(NewNetwork(), "lost");
        Assert.That(cni.Fail("GC"), Does.StartWith("7 cni.dev/valid-attachments"));
        cni.Configuration["cni.dev/valid-attachments"] = JsonNode.Parse("""[{"containerID":"kept","ifname":"eth0"}]""");

        cni.Succeed("GC");

        Assert.That(_node.Ip("route"), Does.Contain("10.244.1.2 ").And.Not.Contain("10.244.1.3 "));
    }

    [Test]
    public void Add_ThatFailsHalfWay_LeavesNoLink()
    {
        NetworkNamespace pod = NewNetwork();
        pod.Ip("route add default dev lo");

        Assert.That(Plugin("10.244.1.0/24").Fail("ADD", "pod", pod.Path), Does.StartWith("5 add a route to 0.0.0.0/0"));
        Assert.That(_node.Ip("link"), Does.Not.Contain("keel"));
    }

    [Test]
    public void Loopback_Add_SetsItUp()
    {
        NetworkNamespace pod = NewNetwork();
        pod.Ip("link set lo down");
        var cni = new CniCaller(_node, new JsonObject { ["cniVersion"] = "0.4.0", ["type"] = "loopback" });
        Assert.That(cni.Fail("CHECK", "pod", pod.Path), Does.StartWith("101 "));

        Assert.That(cni.Add(pod), Does.Contain("127.0.0.1"));

        cni.Succeed("CHECK", "pod", pod.Path);
        cni.Succeed("DEL", "pod");
    }

    [TestCase("ADD", "cniVersion", "\"0.2.0\"", "1 cniVersion")]
    [TestCase("GC", "cniVersion", "\"1.0.0\"", "1 cniVersion")]
    [TestCase("FETCH", "mtu", "1400", "4 CNI_COMMAND")]
    [TestCase("ADD", "mtu", "\"big\"", "7 mtu")]
    [TestCase("ADD", "ranges", "[]", "7 ranges")]
    [TestCase("ADD", "ranges", "[\"10.0.0.0/24\",\"10.0.1.0/24\"]", "7 ranges")]
    [TestCase("ADD", "ranges", "[{}]", "7 ranges")]
    [TestCase("ADD", "dataDir", "null", "7 dataDir")]
    public void Call_WithABadField_IsRefused(string command, string field, string value, string error)
    {
        CniCaller cni = Plugin("10.244.1.0/24");
        cni.Configuration[field] = JsonNode.Parse(value);

        Assert.That(cni.Fail(command, "pod", NewNetwork().Path), Does.StartWith(error));
    }

    [Test]
    public void Call_WithBadVariables_IsRefused()
    {
        CniCaller cni = Plugin("10.244.1.0/24");

        Assert.That(cni.Fail("ADD", "pod"), Is.EqualTo("4 CNI_NETNS is not set"));
        Assert.That(cni.Fail("ADD", "pod", _node.Path), Does.StartWith("4 CNI_NETNS").And.Contain("the node's"));
        Assert.That(cni.Fail("ADD", "pod", Path.Combine(_folder, "gone")), Does.StartWith("3 CNI_NETNS"));
        Assert.That(cni.Fail("ADD", "pod", _folder), Does.StartWith("5 enter the network namespace"));
        Assert.That($"{cni.Succeed("VERSION")!["supportedVersions"]}", Does.Contain("0.3.1").And.Contain("1.1.0"));
    }

    private NetworkNamespace NewNetwork()
    {
        _networks.Add(new NetworkNamespace());
        return _networks[^1];
    }

    private CniCaller Plugin(params string[] ranges)
    {
        JsonObject configuration = new CniSettings([.. ranges.Select(IPNetwork.Parse)], 1400, _folder).ToJson();
        configuration["cniVersion"] = "1.1.0";
        return new CniCaller(_node, configuration);
    }
}
