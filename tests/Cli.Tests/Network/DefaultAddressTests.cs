using System.Net.Sockets;
using Keelson.Hosting.Local;

namespace Keelson.Cli.Tests.Network;

/// <summary>Goal: a first master advertises an address that others reach, or prints no join command.</summary>
[Category("System")]
internal sealed class DefaultAddressTests
{
    private const string TwoLinks = "wlan0=192.168.50.7/24 eth0=10.0.0.7/24";
    private const string TwoRoutes = "via 192.168.50.1 metric 600,via 10.0.0.1 metric 100";

    [TestCase(TwoLinks, TwoRoutes, null, "10.0.0.7")]
    [TestCase(TwoLinks, TwoRoutes, "192.168.50.7", "192.168.50.7")]
    [TestCase(TwoLinks, TwoRoutes, "192.168.50.8", "10.0.0.7")]
    [TestCase(TwoLinks, "via 10.0.0.1", "192.168.50.7", "10.0.0.7")]
    [TestCase("wwan0=10.0.0.7/32", "dev wwan0", null, "10.0.0.7")]
    [TestCase("docker0=172.17.0.1/16 eth0=10.0.0.7/24", "", null, "10.0.0.7")]
    [TestCase("eth0=10.0.0.7/24", "", "127.0.0.1", "10.0.0.7")]
    [TestCase("eth1=10.9.0.7/24", "", "10.0.0.7", "127.0.0.1")]
    [TestCase(TwoLinks, "", "10.0.0.7", "10.0.0.7")]
    [TestCase(TwoLinks, "", null, "127.0.0.1")]
    public void FirstAddress_FollowsTheKernelsRoutes(string links, string routes, string? recorded, string expected)
    {
        using NetworkNamespace machine = MachineWith(links);
        machine.Ip(
            [.. routes.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(way => $"route add default {way}")]);

        Assert.That(
            machine.Run(() => AddressChoice.FindFirst([AddressFamily.InterNetwork], recorded)), Is.EqualTo(expected));
    }

    [Test]
    public async Task Master_ThatCannotTellItsAddress_PrintsNoJoinCommand()
    {
        using NetworkNamespace machine = MachineWith(TwoLinks);
        string folder = Directory.CreateTempSubdirectory("keelson-address-").FullName;
        try
        {
            using KeelsonProcess master = PacketCluster.Start(
                machine, "up", "--data-dir", folder, "--bind-address", "0.0.0.0", "--simulated-nodes", "0");
            await master.WaitForLineAsync("Ctrl+C");

            using KeelsonProcess token = PacketCluster.Start(machine, "token", "create", "--data-dir", folder);
            await token.WaitForLineAsync("--advertise-address");

            Assert.That(token.Text, Does.Not.Contain("keelson join"));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static NetworkNamespace MachineWith(string links)
    {
        var machine = new NetworkNamespace();
        foreach (string[] link in links.Split(' ').Select(static each => each.Split('=')))
        {
            // Reading a link lets the kernel notice at once that it is up.
            machine.Ip(
                $"link add {link[0]} type veth peer name p{link[0]}", $"link set p{link[0]} up",
                $"link set {link[0]} up", $"address add {link[1]} dev {link[0]}", $"link show {link[0]}");
        }

        return machine;
    }
}
