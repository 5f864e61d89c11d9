using Keelson.NodeAgent.Network.Routes;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: a node tells a broken VXLAN path from one that works, and from a machine that is off.</summary>
[Category("System")]
public sealed class VxlanPathsTests : RoutedPairFixture
{
    [Test]
    public async Task Path_WhoseDatagramsAreDropped_IsReportedByBothNodes_UntilItWorksAgain()
    {
        foreach (Node node in Nodes)
        {
            await Cluster.Client.CreateAsync(node);
        }

        PodNetworkOptions[] options = [OptionsOf(One), OptionsOf(Two)];
        Cluster.Informers.Start();
        await options[0].Nodes.WaitForVersionAsync(0, default);
        Array.ForEach(options, each => new PodNetwork(each).Sync(Nodes));
        static string Read(RoutedMachine machine) => VxlanReport.Find(machine.Folder) is { IsChecking: false } report
            ? $"silent [{string.Concat(report.Silent)}] cut [{string.Concat(report.Cut)}]"
            : "";
        Task UntilAsync(string one, string two) =>
            NarrowPaths.ProbeUntilAsync(options, () => (Read(One), Read(Two)) == (one, two));
        void Drop(string match) => One.Network.Execute("nft", [
            "add table inet wall; flush table inet wall; "
            + "add chain inet wall in { type filter hook input priority 0; }; "
            + $"add rule inet wall in {match} drop"]);

        Drop("udp dport 8472");
        await UntilAsync("silent [node2] cut [node2]", "silent [node1] cut [node1]");

        Drop("iifname eth0");
        await UntilAsync("silent [node2] cut []", "silent [node1] cut []");

        Drop("udp dport 8472 ip saddr != 192.168.2.2");
        await UntilAsync("silent [] cut []", "silent [] cut []");

        Assert.That(Packets.Tcp(One.Network, Two.Pod, Two.StartPod()[0]), Is.Not.Empty);
    }
}
