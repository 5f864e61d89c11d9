using Keelson.Network.Policies;
using Keelson.Network.Tests.Packets;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Network.Tests.Policies;

/// <summary>Goal: no unusual address gets past a policy.</summary>
public sealed class FailClosedTests
{
    [TestCase("192.168.077.0/24")]
    [TestCase("::ffff:192.168.77.0/120")]
    [TestCase("unreadable")]
    public void Exception_InAnySpelling_Holds(string except)
    {
        ModelNode node = Isolate(IPFamily.IPv4, new IPBlock { Cidr = "0.0.0.0/0", Except = [except] });

        Assert.That(node.Send("10.244.1.2", "192.168.77.9", 80), Is.EqualTo(["drop"]));
    }

    [Test]
    public void LinkLocalAddress_InAnIPv4Cluster_DoesNotReachTheNode()
    {
        ModelNode node = Isolate(IPFamily.IPv6, new IPBlock { Cidr = "10.0.0.0/8" });

        Assert.That(node.Send(new Packet(Addresses.Parse("fe80::2")!, node.Own[0], "tcp", 80)), Is.EqualTo(["drop"]));
    }

    private static ModelNode Isolate(IPFamily family, IPBlock allowed)
    {
        var node = new ModelNode(family);
        var policy = new NetworkPolicy
        {
            Metadata = { Namespace = "default" },
            Spec = { PolicyTypes = ["Egress"], Egress = [new() { To = [new() { IpBlock = allowed }] }] },
        };
        node.Rules.SetPolicies(new PolicyInputs([policy], [Make.Pod("web", "10.244.1.2")], []));
        node.Write();
        return node;
    }
}
