using Keelson.Network.Routes;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Tests.Routes;

/// <summary>Goal: another plugin takes over on all nodes or on none, and never before the masters allow it.</summary>
public sealed class NodePluginsTests
{
    /// <param name="cluster">Each node as NAME:USED:UNUSED. Masters begin with m, and kubelets with k.</param>
    /// <param name="own">The node that has found another plugin's file.</param>
    [TestCase("m1:keelson: n1:keelson:", "n1", true, Description = "a stray file on a node")]
    [TestCase("m1:keelson: n1:keelson:", "m1", true, Description = "a stray file on the only master")]
    [TestCase("m1:keelson: m2::", "m2", true, Description = "a master joins with a stray file")]
    [TestCase("m1:keelson: n1:bridge:", "n1", true, Description = "a node has given way alone")]
    [TestCase("m1:keelson: n1:bridge: n2:keelson:", "n2", true, Description = "a node does not decide")]
    [TestCase("m1:keelson:calico n1:keelson:calico", "n1", true, Description = "the master goes first")]
    [TestCase("m1:keelson: m2:keelson:calico n1:keelson:calico", "m1", false, Description = "all have the plugin")]
    [TestCase("m1:calico: m2:keelson:calico n1:keelson:calico", "n1", false, Description = "the others follow")]
    [TestCase("m1:calico: m2:keelson: n1:calico:", "n1", false, Description = "a master joins Calico")]
    [TestCase("m1:calico: n1:keelson:", "m1", false, Description = "a node joins Calico")]
    [TestCase("m1:keelson:", "m1", false, Description = "a single machine")]
    [TestCase("m1:: n1::", "m1", false, Description = "an earlier release has recorded nothing")]
    [TestCase("m1:keelson: n1::", "m1", true, Description = "a stray file during a rolling upgrade")]
    [TestCase("m1:keelson: k1::", "m1", false, Description = "a kubelet is not waited for")]
    [TestCase("n1:keelson: n2:keelson:", "n1", true, Description = "no master is a node")]
    [TestCase("n1:keelson: n2:keelson:calico", "n1", false, Description = "and all nodes have the plugin")]
    [TestCase("n1:calico: n2:keelson:", "n1", false, Description = "and a node joins Calico")]
    public void Node_WithAnotherPlugin_FollowsTheCluster(string cluster, string own, bool keepsOwn) =>
        Assert.That(NodePlugins.KeepsOwn(own, [.. cluster.Split(' ').Select(NodeOf)]), Is.EqualTo(keepsOwn));

    /// <param name="cluster">The nodes, written as above.</param>
    /// <param name="own">The node that has no other plugin's file.</param>
    [TestCase("m1:: n1:calico:", "m1", true, Description = "the only master has lost the file")]
    [TestCase("m1:calico: m2::", "m2", true, Description = "a master joins Calico")]
    [TestCase("m1:: n1::", "m1", false, Description = "the file is gone everywhere")]
    [TestCase("m1:: n1:keelson:", "m1", false, Description = "no node uses another plugin")]
    [TestCase("m1:keelson: m2:: n1:bridge:", "m2", false, Description = "another master uses Keelson's")]
    [TestCase("m1:calico: n1::", "n1", false, Description = "the others do not follow a node")]
    public void Master_WithoutTheOtherPlugin_WaitsWhileItIsUsed(string cluster, string own, bool waits) =>
        Assert.That(NodePlugins.AwaitsOther(own, [.. cluster.Split(' ').Select(NodeOf)]), Is.EqualTo(waits));

    [Test]
    public void Choice_OfANodeWhoseOtherPluginComesAndGoes_ReturnsOnlyAfterItHasWaited()
    {
        var facts = new PluginFacts(PodNetworkMode.Auto, "n1", [NodeOf("m1:calico:"), NodeOf("n1:keelson:")]);
        PodPluginChoice left = new PodPluginChoice().After(facts with { Other = "calico" }) with { HasLeft = true };
        PodPluginChoice waiting = left.After(facts);
        PodPluginChoice back = waiting.After(facts with { MayReturn = true });

        Assert.That((left.IsOurs, left.Plugins), Is.EqualTo((false, new NodePlugins("calico"))));
        Assert.That((waiting.IsOurs, waiting.HasLeft), Is.EqualTo((false, true)));
        Assert.That((back.IsOurs, back.HasLeft, back.Plugins), Is.EqualTo((true, false, new NodePlugins("keelson"))));
    }

    [Test]
    public void Choice_BeforeTheClusterIsKnown_KeepsTheInstalledPlugin_AndNamesNone()
    {
        var facts = new PluginFacts(PodNetworkMode.Auto, "m1", []) { Other = "calico", IsInstalled = true };
        PodPluginChoice choice = new PodPluginChoice().After(facts);
        Assert.That((choice.IsOurs, choice.Plugins), Is.EqualTo((true, (NodePlugins?)null)));
    }

    private static Node NodeOf(string text)
    {
        string[] parts = text.Split(':');
        var node = new Node();
        node.Metadata.Name = parts[0];
        node.Status.NodeInfo.KubeletVersion = text[0] == 'k' ? "v1.34.0" : "v1.34.0+keelson";
        node.Metadata.Labels = text[0] == 'm' ? new() { [WellKnown.MasterLabel] = "" } : null;
        node.Metadata.Annotations = new()
        {
            [WellKnown.NetworkPluginAnnotation] = parts[1],
            [WellKnown.UnusedNetworkPluginAnnotation] = parts[2],
        };
        return node;
    }
}
