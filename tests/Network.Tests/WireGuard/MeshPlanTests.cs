using Keelson.Network.Routes;
using Keelson.Network.WireGuard;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Tests.WireGuard;

/// <summary>Goal: each node gets its own ranges and no others, whatever it says of itself.</summary>
public sealed class MeshPlanTests
{
    private static readonly MachineAddress[] Machine = [new("eth0", 1500, IPAddress.Parse("192.168.1.10"), 24)];

    [TestCase("192.168.1.11", "198.51.100.1", "192.168.1.11 198.51.100.1")]
    [TestCase("10.0.0.2", "198.51.100.1", "198.51.100.1 10.0.0.2")]
    [TestCase("192.168.1.10", "2001:db8::1", "2001:db8::1")]
    [TestCase("10.244.1.7", "10.244.2.0", "")]
    [TestCase("127.0.0.2", "224.0.0.1", "")]
    [TestCase("::", "fe80::1", "")]
    public void Peer_IsSoughtAtItsUsableAddresses_TheNearestFirst(string inner, string outer, string expected)
    {
        MeshNode peer = PlanOf(NodeOf(1), NodeOf(2, inner, outer)).Peers.Single();

        Assert.That(string.Join(' ', peer.Endpoints.Select(static each => each.Address)), Is.EqualTo(expected));
        Assert.That(string.Join(' ', peer.Ranges), Is.EqualTo("10.244.2.0/24"));
    }

    [TestCase(null)]
    [TestCase("")]
    [TestCase("remove allowed-ips")]
    [TestCase("AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQF= AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=")]
    [TestCase("AQEB AQEB")]
    public void Node_WithoutUsableKeys_IsNoPeer_AndIsUnreachable(string? keys)
    {
        Node other = NodeOf(2, "192.168.1.11");
        other.Metadata.Annotations = keys is null ? null : new() { [WellKnown.WireGuardKeysAnnotation] = keys };

        MeshPlan plan = PlanOf(NodeOf(1), other);

        Assert.That(plan.Peers, Is.Empty);
        Assert.That(string.Join(' ', plan.PodNetworks), Is.EqualTo("10.244.1.0/24 10.244.2.0/24"));
        Assert.That(Unreachable(PodNetworkMode.WireGuard, NodeOf(1), other), Is.EqualTo("10.244.1.0/24 10.244.2.0/24"));
    }

    [Test]
    public void PlainNode_SendsNothingToOneWithKeys() => Assert.That(
        Unreachable(PodNetworkMode.Auto, NodeOf(1, "192.168.1.10"), NodeOf(2, "192.168.1.11")),
        Is.EqualTo("10.244.1.0/24 10.244.2.0/24"));

    [TestCase("10.244.0.0/16,fd00::/48", "10.244.1.0/24 10.244.0.0/16")]
    [TestCase("10.244.1.0/24", "10.244.1.0/24")]
    [TestCase("10.0.0.0/16,nonsense", "10.244.1.0/24")]
    public void RestOfTheClustersRange_IsUnreachable(string ranges, string expected)
    {
        Node own = NodeOf(1);
        own.Metadata.Annotations![WellKnown.ClusterRangesAnnotation] = ranges;

        Assert.That(Unreachable(PodNetworkMode.WireGuard, own), Is.EqualTo(expected));
        Assert.That(string.Join(' ', PlanOf(own).PodNetworks), Is.EqualTo("10.244.1.0/24"));
    }

    [Test]
    public void Node_WithThisNodesKey_IsLeftOut()
    {
        Node copy = NodeOf(2);
        copy.Metadata.Annotations = NodeOf(1).Metadata.Annotations;

        MeshPlan plan = PlanOf(NodeOf(1), copy, NodeOf(3));

        Assert.That(plan.Peers.Single().Name, Is.EqualTo("node3"));
        Assert.That(plan.Problems.Single(), Does.StartWith("the node node2 is left out: it has published this node's"));
    }

    [Test]
    public void FiveThousandNodes_HaveDifferentRelayPorts()
    {
        MeshPlan plan = PlanOf([.. Enumerable.Range(1, 5000).Select(static number => NodeOf(number))]);

        Assert.That(plan.Peers.Select(static peer => peer.RelayPort).Distinct().Count(), Is.EqualTo(4999));
        Assert.That(plan.Peers.Min(static peer => peer.RelayPort), Is.GreaterThan(MeshDevices.RelayedPort));
    }

    [Test]
    public void Relays_AreTriedMastersFirst_AndNeighboursLast()
    {
        Node[] nodes = [NodeOf(1), NodeOf(2, "192.168.1.11"), NodeOf(3, "10.0.0.3"), NodeOf(4, "10.0.0.4"), NodeOf(5)];
        nodes[3].Metadata.Labels = new() { ["node-role.kubernetes.io/control-plane"] = "" };
        MeshPlan plan = PlanOf(nodes);
        var paths = new MeshPaths();
        Dictionary<string, DevicePeer> heard = plan.Peers.SkipLast(1).ToDictionary(
            static peer => peer.Keys!.Direct,
            static peer => new DevicePeer(peer.Keys!.Direct, null, peer.Ranges) { HasHandshake = true });

        paths.StepDirect(plan, new(null, 0, heard), default);
        List<PeerChange> changes = paths.StepRelayed(plan, new(null, 0, new Dictionary<string, DevicePeer>()), default);

        Assert.That(
            changes.Single(static change => change.Peer!.Candidates is not null).Peer!.Candidates!
                .Select(static each => $"{each.Address}"),
            Is.EqualTo(["10.244.4.255", "10.244.3.255", "10.244.2.255"]));
    }

    private static string Unreachable(PodNetworkMode mode, params Node[] nodes) => string.Join(
        ' ',
        from route in RoutePlan.Of("node1", nodes, Machine, mode)!.Routes
        where route.Link is null
        select route.Destination);

    private static MeshPlan PlanOf(params Node[] nodes) => MeshPlan.Of("node1", nodes, Machine)!;

    private static Node NodeOf(int number, string inner = "", string outer = "")
    {
        static string KeyOf(int seed) => Convert.ToBase64String([.. BitConverter.GetBytes(seed), .. new byte[28]]);
        return new Node
        {
            Metadata =
            {
                Name = $"node{number}",
                Annotations = new() { [WellKnown.WireGuardKeysAnnotation] = $"{KeyOf(number)} {KeyOf(-number)}" },
            },
            Spec = { PodCIDR = $"10.{244 - (number / 256)}.{number % 256}.0/24" },
            Status =
            {
                Addresses =
                    [new() { Type = "InternalIP", Address = inner }, new() { Type = "ExternalIP", Address = outer }],
            },
        };
    }
}
