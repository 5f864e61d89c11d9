using Keelson.Network.Routes;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Tests.Routes;

/// <summary>Goal: each range gets the way that its node also chooses, or none and a reason.</summary>
public sealed class RoutePlanTests
{
    private const string Own = "10.244.1.0/24,fd00:1::/64 192.168.1.1,fd71::1";

    private static readonly MachineAddress[] Machine =
    [
        new("eth0", 9000, IPAddress.Parse("192.168.1.1"), 24),
        new("eth0", 9000, IPAddress.Parse("fd71::1"), 64),
        new("eth1", 1500, IPAddress.Parse("172.17.0.1"), 16),
    ];

    [TestCase("Auto", "10.244.2.0/24 192.168.1.2", "10.244.2.0/24 eth0 192.168.1.2")]
    [TestCase("Auto", "10.244.2.0/24 192.168.2.2", "10.244.2.0/24 vxlan.keelson 10.244.2.0")]
    [TestCase("Auto", "10.244.2.0/24 172.17.0.2", "10.244.2.0/24 vxlan.keelson 10.244.2.0")]
    [TestCase("Auto", "10.244.2.0/24 fd71::2", "10.244.2.0/24 vxlan6.keelson 10.244.2.0")]
    [TestCase("Auto", "fd00:2::/64 192.168.2.2,fd71::2", "fd00:2::/64 eth0 fd71::2")]
    [TestCase("Auto", "fd00:2::/64 fd72::2,192.168.1.2", "fd00:2::/64 vxlan.keelson fd00:2::")]
    [TestCase("Vxlan", "10.244.2.0/24 192.168.1.2", "10.244.2.0/24 vxlan.keelson 10.244.2.0")]
    [TestCase("Routes", "10.244.2.0/24 192.168.1.2", "10.244.2.0/24 eth0 192.168.1.2")]
    public void OtherNode_GetsAWay(string mode, string node, string route)
    {
        RoutePlan plan = PlanOf(mode, Own, node);

        Assert.That(Ways(plan), Is.EqualTo(new[] { route }));
        Assert.That(plan.Problems, Is.Empty);
        Assert.That(plan.Tunnels, Has.Count.EqualTo(route.Contains("vxlan", StringComparison.Ordinal) ? 1 : 0));
    }

    [TestCase("Auto", " 192.168.1.2", null)]
    [TestCase("Auto", "nonsense 192.168.1.2", null)]
    [TestCase("Auto", "10.244.2.0/24 ", null)]
    [TestCase("Auto", "10.244.2.0/24 127.0.0.1", null)]
    [TestCase("Auto", "10.244.2.0/24 192.168.1.1", "an address of this machine")]
    [TestCase("Auto", "10.244.0.0/16 192.168.1.2", "overlaps 10.244.1.0/24 of another node")]
    [TestCase("Auto", "172.17.4.0/24 192.168.1.2", "overlaps the network 172.17.0.0/16 of eth1")]
    [TestCase("Auto", "0.0.0.0/0 192.168.1.2", "overlaps the network")]
    [TestCase("Auto", "10.9.0.0/24 10.9.0.7", "has the address of a node, 10.9.0.7")]
    [TestCase("Routes", "10.244.2.0/24 192.168.2.2", "on one link")]
    public void OtherNode_ThatCannotBeReached_GetsNone(string mode, string node, string? problem)
    {
        RoutePlan plan = PlanOf(mode, Own, node);

        Assert.That(Ways(plan), Is.Empty);
        Assert.That(plan.Problems, problem is null ? Is.Empty : Has.One.Items.And.All.Contain(problem));
    }

    [Test]
    public void Overlap_OfTwoOthers_IsDecidedForTheFirst()
    {
        RoutePlan plan = PlanOf("Auto", Own, "10.244.2.128/25 192.168.1.2", "10.244.2.0/24 192.168.1.3");

        Assert.That(Ways(plan), Is.EqualTo(new[] { "10.244.2.128/25 eth0 192.168.1.2" }));
        Assert.That(plan.Problems, Has.One.Items.And.All.Contain("node2"));
    }

    [TestCase("172.17.1.0/24 192.168.1.1", "overlaps the network 172.17.0.0/16 of eth1")]
    [TestCase("172.17.0.0/16 192.168.1.1", "run `ip link delete eth1`")]
    [TestCase("192.168.1.0/24 192.168.1.1", "of eth0: a node's range never changes")]
    [TestCase("10.244.1.0/31 192.168.1.1", "has no room")]
    public void OwnRange_ThatCannotBeUsed_IsNot(string own, string problem)
    {
        RoutePlan plan = PlanOf("Auto", own, "10.244.2.0/24 192.168.1.2");

        Assert.That(plan.OwnRanges, Is.Empty);
        Assert.That(plan.Problems, Has.One.Items.And.All.Contain(problem));
        Assert.That(plan.Routes, Has.One.Items);
    }

    [Test]
    public void OwnRange_OnTheBridgeOfAnotherPlugin_IsNoProblem()
    {
        Node[] nodes = [NodeOf("172.17.0.0/16 192.168.1.1", 0)];

        Assert.That(RoutePlan.Of("node0", nodes, Machine, PodNetworkMode.Routes, isOurs: false)!.Problems, Is.Empty);
    }

    [TestCase("Auto", Own, 8950)]
    [TestCase("Routes", Own, 9000)]
    [TestCase("Vxlan", "fd00:1::/64 fd71::1", 8930)]
    [TestCase("Auto", "10.244.1.0/24 203.0.113.9", 1450)]
    public void PodMtu_LeavesRoomForATunnel(string mode, string own, int mtu) =>
        Assert.That(PlanOf(mode, own).PodMtu, Is.EqualTo(mtu));

    [Test]
    public void Tunnel_KnowsItsPeersByTheirRanges()
    {
        Tunnel tunnel = PlanOf("Vxlan", Own, "10.244.2.0/24,fd00:2::/64 192.168.2.2").Tunnels.Single();

        Assert.That(
            $"{tunnel.Local} {tunnel.Mac} {string.Join(',', tunnel.Addresses)}",
            Is.EqualTo("192.168.1.1 026B0AF40100 10.244.1.0,fd00:1::"));
        Assert.That(
            tunnel.Peers.Select(static peer => $"{peer.Gateway} {peer.Mac} {peer.Node}"),
            Is.EqualTo(new[] { "10.244.2.0 026B0AF40200 192.168.2.2", "fd00:2:: 026B0AF40200 192.168.2.2" }));
    }

    [Test]
    public void Node_SimulatedOrBeating_ChangesNothing()
    {
        Node node = NodeOf(Own, 0), beating = NodeOf(Own, 0), simulated = NodeOf(Own, 0);
        beating.Status.Conditions = [new NodeCondition { Type = "Ready", Status = "True" }];
        simulated.Metadata.Labels = new() { ["simulated.keelson/node"] = "true" };

        Assert.That(RoutedNode.Differ(node, beating), Is.False);
        Assert.That(RoutedNode.Differ(node, NodeOf("10.244.1.0/24,fd00:1::/64 192.168.1.9,fd71::1", 0)));
        Assert.That(RoutePlan.Of("node0", [simulated], Machine, PodNetworkMode.Auto), Is.Null);
    }

    [TestCase("Auto", """{"Network":"10.244.0.0/16","Backend":{"Type":"vxlan"}}""", "Vxlan 1 8472")]
    [TestCase("Auto", """{"backend":{"type":"vxlan","VNI":4096,"Port":4789,"DirectRouting":true}}""", "Auto 4096 4789")]
    [TestCase("Auto", """{"Backend":{"Type":"host-gw"}}""", "Routes 1 8472")]
    [TestCase("Vxlan", """{"Backend":{"Type":"host-gw"}}""", "Vxlan 1 8472")]
    [TestCase("Auto", "{}", "Auto 1 8472")]
    public void Flannel_Settings_AreRead(string mode, string json, string expected)
    {
        RouteSettings settings = new RouteSettings(Enum.Parse<PodNetworkMode>(mode)).WithFlannel(json);

        Assert.That($"{settings.Mode} {settings.Vni} {settings.Port}", Is.EqualTo(expected));
    }

    [TestCase("{")]
    [TestCase("[]")]
    [TestCase("""{"Backend":{"Type":"wireguard"}}""")]
    [TestCase("""{"Backend":{"Port":70000}}""")]
    [TestCase("""{"Backend":{"VNI":"one"}}""")]
    public void Flannel_Nonsense_IsRefused(string json) =>
        Assert.That(() => new RouteSettings(PodNetworkMode.Auto).WithFlannel(json), Throws.TypeOf<FormatException>());

    [Test]
    public void Replace_ForRandomChanges_GivesWhatANewPlanHas([Range(1, 5)] int seed)
    {
        var random = new Random(seed);
        Dictionary<string, Node> nodes = new() { ["node0"] = NodeOf(Own, 0) };
        RoutePlan PlanAnew() => RoutePlan.Of("node0", nodes.Values, Machine, PodNetworkMode.Auto)!;
        (RoutePlan plan, int followed) = (PlanAnew(), 0);
        for (int step = 0; step < 500; step++)
        {
            Node node = RandomNode(random);
            string name = node.Metadata.Name;
            bool exists = (!nodes.Remove(name) || random.Next(2) == 0) && nodes.TryAdd(name, node);
            RoutePlan expected = PlanAnew();
            PlannedRoute[] routes = [.. plan.Routes];
            if (plan.Replace(name, exists ? RoutedNode.Of(node) : null) is not var (before, after))
            {
                plan = expected;
                continue;
            }

            followed++;
            Assert.That(expected.Problems, Is.Empty, $"step {step}");
            Assert.That(routes.Except(before.Routes).Concat(after.Routes), Is.EquivalentTo(expected.Routes));
            Assert.That(
                plan.Tunnels.SelectMany(static tunnel => tunnel.Peers),
                Is.EquivalentTo(expected.Tunnels.SelectMany(static tunnel => tunnel.Peers)));
        }

        Assert.That(followed, Is.InRange(100, 490));
    }

    [Test]
    public void Replace_AmongTenTimesTheNodes_AllocatesNoMore()
    {
        static long BytesAmong(int count)
        {
            string[] nodes = [.. Enumerable.Range(0, count).Select(static n => $"10.{n / 99}.{n % 99}.0/24 11.0.0.1")];
            RoutePlan plan = PlanOf("Auto", [Own, .. nodes]);
            RoutedNode? moved = RoutedNode.Of(NodeOf("10.0.0.0/24 11.0.0.2", 1));
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.That(plan.Replace("node1", moved)?.After.Peers, Has.One.Items);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.That(BytesAmong(500) * 1.5, Is.GreaterThan(BytesAmong(5000)));
    }

    /// <summary>Some have another node's range, and some an address in one.</summary>
    private static Node RandomNode(Random random)
    {
        int number = random.Next(2, 8);
        int range = random.Next(20) == 0 ? random.Next(2, 8) : number;
        string address = random.Next(20) == 0 ? $"10.244.{random.Next(2, 8)}.9"
            : random.GetItems<string>([$"192.168.1.{number}", $"192.168.2.{random.Next(3)}", $"fd72::{number}"], 1)[0];
        return NodeOf($"10.244.{range}.0/24,fd00:{range}::/64 {address}", number);
    }

    private static IEnumerable<string> Ways(RoutePlan plan) => plan.Routes.Where(static route => route.Link is not null)
        .Select(static route => $"{route.Destination} {route.Link} {route.Gateway}");

    /// <summary>The plan of the first node; each is its ranges, a space, and its addresses.</summary>
    private static RoutePlan PlanOf(string mode, params string[] nodes) =>
        RoutePlan.Of("node0", nodes.Select(NodeOf).Reverse(), Machine, Enum.Parse<PodNetworkMode>(mode))!;

    private static Node NodeOf(string text, int number)
    {
        string[][] parts = [.. text.Split(' ').Select(static part => part.Split(','))];
        var node = new Node();
        node.Metadata.Name = $"node{number}";
        node.Spec.PodCIDRs = [.. parts[0]];
        node.Status.Addresses =
            [.. parts[1].Select(static address => new NodeAddress { Type = "InternalIP", Address = address })];
        return node;
    }
}
