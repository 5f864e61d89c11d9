using System.Net;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: another program's route is blamed only if the kernel prefers it for a pod's address.</summary>
public sealed class OthersRoutesTests
{
    [TestCase("10.244.2.0/25", 200, true)]
    [TestCase("10.244.2.0/24", 0, true)]
    [TestCase("10.244.2.0/24", 200, false)]
    [TestCase("10.0.0.0/8", 0, false)]
    [TestCase("10.244.2.128/25", 0, false)]
    public void Route_IsBlamed_IfItWins(string destination, int metric, bool isBlamed)
    {
        Link[] links = [new(1, "eth0", 1500, true, ""), new(2, "tun0", 1400, true, "")];
        Route[] routes =
        [
            new(IPNetwork.Parse("0.0.0.0/0"), 1),
            new(IPNetwork.Parse("10.244.2.0/24"), 1) { Protocol = RouteWriter.Protocol, Metric = 100 },
            new(IPNetwork.Parse(destination), 2) { Metric = metric },
        ];
        IPAddress[] pods = [IPAddress.Parse("10.244.2.7"), IPAddress.Parse("172.20.0.7")];

        Assert.That(
            OthersRoutes.Taking(pods, routes, links).Select(static each => each.Link),
            Is.EqualTo(isBlamed ? ["tun0"] : (string[])[]));
    }
}
