using System.Net;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: a machine gets routes to pods through the nodes beside it, and keeps the routes of others.</summary>
[Category("System")]
public sealed class MachineRoutesTests
{
    [Test]
    public void Routes_AreMadeChangedAndRemoved_ButNoOthers()
    {
        using var machine = new NetworkNamespace();
        machine.Ip(
            "link add lan type veth peer name far", "link set lan up", "link set far up",
            "addr add 192.0.2.1/24 dev lan", "route add 10.9.0.0/24 via 192.0.2.9");
        string Set(params string[] gateways) => string.Join("; ", machine.Run(() => MachineRoutes.Set(
                gateways.Select(static (one, index) =>
                    (IPNetwork.Parse($"10.244.{index}.0/24"), IPAddress.Parse(one))))).Values
            .Concat(machine.Ip("route show root 10.0.0.0/8").Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(static line => line.Split(" dev")[0])));

        Assert.That(Set("192.0.2.2", "192.0.2.1", "198.51.100.2"), Is.EqualTo(
            "198.51.100.2 is in none of this machine's networks; "
            + "10.9.0.0/24 via 192.0.2.9; 10.244.0.0/24 via 192.0.2.2"));
        Assert.That(Set("192.0.2.3"), Is.EqualTo("10.9.0.0/24 via 192.0.2.9; 10.244.0.0/24 via 192.0.2.3"));
        Assert.That(Set(), Is.EqualTo("10.9.0.0/24 via 192.0.2.9"));
    }
}
