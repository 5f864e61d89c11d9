using System.Net;
using System.Text.Json.Nodes;
using Keelson.Client.Machines;
using Keelson.Controllers.NodeSettings;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.NodeSettings;

/// <summary>Goal: no two nodes get the same addresses for their pods.</summary>
public sealed class PodRangePlanTests
{
    [TestCase("10.244.0.0/16", "10.244.1.0/24", "10.244.0.0/24 10.244.2.0/24", 0)]
    [TestCase("10.244.0.0/16", "10.244.0.0/23", "10.244.2.0/24 10.244.3.0/24", 0)]
    [TestCase("10.244.0.0/23", "10.244.0.128/25", "10.244.1.0/24", 1)]
    [TestCase("fd00::/48", "fd00::/63", "fd00:0:0:2::/64 fd00:0:0:3::/64", 0)]
    [TestCase("fd00::/16", "fd00:ffff::/64", "fd00::/64 fd00:0:0:1::/64", 0)]
    [TestCase("10.244.0.0/16", "10.0.0.0/8", "", 2)]
    [TestCase("fd00::/48", "10.244.0.0/24", "fd00::/64 fd00:0:0:1::/64", 0)]
    public void TwoNewNodes_GetTheFirstFreeRanges(string cluster, string taken, string expected, int left)
    {
        Node[] nodes = [.. "abc".Select(static name => new Node { Metadata = Samples.Meta($"{name}") })];
        nodes[0].Spec.PodCIDR = taken;
        Plan plan = PodRangePlan.Of(IPNetwork.Parse(cluster), nodes);
        Assert.That(
            plan.Writes.Cast<Write.Patch>()
                .Select(static write => $"{JsonNode.Parse(write.Json)!["spec"]!["podCIDR"]}"),
            Is.EqualTo(expected.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
        Assert.That(plan.Events, Has.Count.EqualTo(left));
    }

    [TestCase("other", true, "10.244.0.0/22", "10.244.2.0/24", TestName = "HeldRange_GoesToNoOtherNode")]
    [TestCase("other", true, "10.244.0.0/23", "", TestName = "HeldRange_GoesToNoOtherNode_EvenAsTheLast")]
    [TestCase("new", true, "10.244.0.0/22", "10.244.1.0/24", TestName = "HeldRange_ReturnsToItsNode")]
    [TestCase("new", true, "10.245.0.0/22", "10.245.0.0/24", TestName = "HeldRange_OutsideTheCluster_IsNotReturned")]
    [TestCase("old", true, "10.244.0.0/22", "10.244.1.0/24", TestName = "HeldRange_OfANodeWithAnother_IsFree")]
    [TestCase("other", false, "10.244.0.0/22", "10.244.2.0/24", TestName = "RemovedMachinesRange_IsGivenLast")]
    [TestCase("other", false, "10.244.0.0/23", "10.244.1.0/24", TestName = "RemovedMachinesRange_IsGivenAgain")]
    public void RecordedRange(string machine, bool isHeld, string cluster, string expected)
    {
        Node[] nodes =
        [
            new() { Metadata = Samples.Meta("old"), Spec = { PodCIDR = "10.244.0.0/24" } },
            new() { Metadata = Samples.Meta("new") },
        ];
        KnownMachine[] records = [new(machine) { PodRanges = ["10.244.1.0/24"], HoldsRanges = isHeld }];

        Plan plan = PodRangePlan.Of(IPNetwork.Parse(cluster), nodes, secondary: null, records);

        Assert.That(
            string.Concat(plan.Writes.Cast<Write.Patch>()
                .Select(static write => JsonNode.Parse(write.Json)!["spec"]!["podCIDR"])),
            Is.EqualTo(expected));
        Assert.That(
            plan.Events.Count(static each => each.Message.Contains("such as other: `keelson leave NAME`")),
            Is.EqualTo(expected.Length == 0 ? 1 : 0));
    }

    [Test]
    public void Node_WithWireGuard_IsToldTheClustersRanges_Once()
    {
        Node[] nodes = [.. "abc".Select(static name => new Node { Metadata = Samples.Meta($"{name}") })];
        Array.ForEach(nodes, static node => node.Spec.PodCIDR = "10.244.1.0/24");
        nodes[0].Metadata.Annotations = new() { ["node.keelson/wireguard-keys"] = "" };
        nodes[1].Metadata.Annotations =
            new(nodes[0].Metadata.Annotations!) { ["node.keelson/cluster-cidrs"] = "10.244.0.0/16,fd00::/48" };
        Plan plan = PodRangePlan.Of(IPNetwork.Parse("10.244.0.0/16"), nodes, IPNetwork.Parse("fd00::/48"));
        Assert.That(
            ((Write.Patch)plan.Writes.Single()).Json,
            Does.Contain("\"node.keelson/cluster-cidrs\":\"10.244.0.0/16,fd00::/48\""));
    }

    [Test]
    public void DualStack_GivesBothRangesOrNone()
    {
        Node[] nodes = [.. "abc".Select(static name => new Node { Metadata = Samples.Meta($"{name}") })];
        nodes[0].Spec.PodCIDR = "10.244.1.0/24";
        nodes[0].Spec.PodCIDRs = ["10.244.1.0/24", "fd00::/64"];
        Plan plan = PodRangePlan.Of(IPNetwork.Parse("10.244.0.0/16"), nodes, IPNetwork.Parse("fd00::/63"));
        Assert.That(
            JsonNode.Parse(((Write.Patch)plan.Writes.Single()).Json)!["spec"]!.ToJsonString(),
            Is.EqualTo("""{"podCIDR":"10.244.0.0/24","podCIDRs":["10.244.0.0/24","fd00:0:0:1::/64"]}"""));
        Assert.That(plan.Events, Has.Count.EqualTo(1));
    }
}
