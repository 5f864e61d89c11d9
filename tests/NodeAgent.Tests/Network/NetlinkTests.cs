using System.Net;
using System.Net.Sockets;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Tests.Network;

[Category("System")]
public sealed class NetlinkTests
{
    // The local addresses are nearer to the router's than the machine's own: by prefix alone they would be chosen.
    [TestCase("192.168.77.254", "192.168.77.1", 24, "192.168.77.253")]
    [TestCase("fd77::fe", "fd77::8000:1", 64, "fd77::fd")]
    public void LocalAddress_Added_AnswersButIsNoSource(string router, string own, int prefix, string local)
    {
        using var lan = new TestLan($"{router}/{prefix}");
        using var machine = new NetworkNamespace();
        lan.Join(machine, $"{own}/{prefix}");
        lan.Router.Ip($"route add {local} via {own}");

        machine.Run(() => LocalAddresses.Add(IPAddress.Parse(local)));
        machine.Run(() => LocalAddresses.Add(IPAddress.Parse(local)));

        Assert.That(Packets.Tcp(lan.Router, machine, local), Is.EqualTo(router));
        Assert.That(Packets.Tcp(machine, lan.Router, router), Is.EqualTo(own));
        machine.Run(() => LocalAddresses.Remove(IPAddress.Parse(local)));
        machine.Run(() => LocalAddresses.Remove(IPAddress.Parse(local)));
        Assert.That(machine.Ip("addr show lo"), Does.Not.Contain(local));
    }

    [TestCase("10.96.0.10", "10.96.0.11")]
    [TestCase("fd96::10", "fd96::11")]
    public void LocalAddress_OfAStranger_IsUsed_AndStays(string theirs, string own)
    {
        using var machine = new NetworkNamespace();
        string folder = Directory.CreateTempSubdirectory("keelson-addresses-").FullName;
        machine.Ip($"addr add {theirs} dev lo");
        string before = machine.Ip("addr show lo");

        machine.Run(() =>
        {
            // An earlier release has left this one without a record.
            LocalAddresses.Add(IPAddress.Parse(own));
            LocalAddresses.Add(IPAddress.Parse(own), folder);
            LocalAddresses.Add(IPAddress.Parse(theirs), folder);
            LocalAddresses.RemoveRecorded(IPAddress.Parse(theirs), folder);
            LocalAddresses.RemoveRecorded(folder);
        });
        Directory.Delete(folder, recursive: true);

        Assert.That(machine.Ip("addr show lo").Replace("tentative ", ""), Is.EqualTo(before.Replace("tentative ", "")));
    }

    [Test]
    public void LocalAddress_Refused_HasTheKernelsWords()
    {
        using var machine = new NetworkNamespace();
        machine.Set("ipv6/conf/lo/disable_ipv6", "1");

        Assert.That(
            () => machine.Run(static () => LocalAddresses.Add(IPAddress.Parse("fd77::1"))),
            Throws.InstanceOf<IOException>().With.Message.StartsWith("add address fd77::1: Permission denied"));
    }

    [TestCase("127.0.0.1", "ip")]
    [TestCase("::1", "ip6")]
    public void DeleteUdp_TranslatedFlows_DeletesOnlyTheStale(string loopback, string family)
    {
        using var machine = new NetworkNamespace();
        Assume.That(File.Exists("/usr/sbin/nft"), "nft is not installed");
        var address = IPAddress.Parse(loopback);
        machine.Execute("/usr/sbin/nft", ["-f", "-"], $$"""
            table {{family}} test {
              chain out { type nat hook output priority -100; udp dport 53 dnat to {{new IPEndPoint(address, 5353)}}; }
            }
            """);
        using Socket client = Packets.Bind(machine, address, SocketType.Dgram);
        client.SendTo([1], new IPEndPoint(address, 53));
        client.SendTo([1], new IPEndPoint(address, 54));
        Packets.Tcp(machine, machine, loopback);
        var stale = new UdpFlow(new IPEndPoint(address, 53), new IPEndPoint(address, 5353));

        Assert.That(machine.Run(() => Conntrack.DeleteUdp(flow => flow == stale)), Is.EqualTo(1));

        List<UdpFlow> left = [];
        machine.Run(() => Conntrack.DeleteUdp(flow =>
        {
            left.Add(flow);
            return false;
        }));
        Assert.That(left, Is.EqualTo(new[] { new UdpFlow(new IPEndPoint(address, 54), new IPEndPoint(address, 54)) }));
    }
}
