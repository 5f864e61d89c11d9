using Keelson.Client;
using Keelson.Hosting.Flags;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.ControlPlane;

/// <summary>Goal: only a cluster with WireGuard refuses what Kubernetes and earlier releases let a node do.</summary>
internal sealed class PodRangeGuardTests : HostFixture
{
    [TestCase("auto", true)]
    [TestCase("wireguard", false)]
    public async Task Node_ChoosesItsRange_UnlessThatNamesItsSender(string mode, bool isAllowed)
    {
        await using ControlPlaneHost plane =
            await StartAsync(Options with { Cluster = new ClusterSettings([new(FlagNames.PodNetwork, mode)]) });
        ApiClient client = plane.Components.ClientOf("system:node:n1", "system:nodes");
        var node = new Node { Metadata = { Name = "n1" }, Spec = { PodCIDR = "198.51.100.0/24" } };

        await Assert.ThatAsync(
            () => client.CreateAsync(node),
            isAllowed ? Throws.Nothing : Throws.TypeOf<ApiException>().With.Message.Contains("choose its podCIDR"));
    }

    [Test]
    public async Task SimulatedNode_WhichHasNoRange_StillRunsPods()
    {
        await using ControlPlaneHost plane = await StartWithAccountsAsync(
            Options with { Cluster = new ClusterSettings([new(FlagNames.PodNetwork, "vxlan")]), SimulatedNodes = 1 });
        var client = ApiClient.FromKubeconfig(plane.Server.KubeconfigPath);

        await client.CreateAsync(new Pod { Metadata = new() { Namespace = "default", Name = "web" }, Spec = WebPod() });

        await AdvanceUntilAsync(
            TimeSpan.FromMilliseconds(100),
            async () => (await client.GetAsync<Pod>("default", "web")).Status.PodIP.Length > 0);
    }
}
