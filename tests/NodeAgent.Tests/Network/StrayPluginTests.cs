using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: a file on one node neither ends its pods nor gives new ones another network.</summary>
[Category("System")]
public sealed class StrayPluginTests : RoutedPairFixture
{
    private string Stray => Path.Combine(Two.Folders.Configuration, "00-containerd-net.conflist");

    /// <summary>The runtime uses the first file by name.</summary>
    private string FirstFile =>
        Path.GetFileName(Directory.GetFiles(Two.Folders.Configuration).Order(StringComparer.Ordinal).First());

    [SetUp]
    public void MakeTheFirstAMaster()
    {
        One.Node.Metadata.Labels = new() { [WellKnown.MasterLabel] = "" };
        One.Node.Metadata.Annotations = new() { [WellKnown.NetworkPluginAnnotation] = "keelson" };
    }

    [Test]
    public void StrayFile_ChangesNothing_AlsoAfterAnOfflineStart_AndItsRemoval([Values("Auto", "Vxlan")] string mode)
    {
        PodNetworkOptions options = OptionsOf(Two) with { Mode = Enum.Parse<PodNetworkMode>(mode) };
        var network = new PodNetwork(options);
        network.Sync(Nodes);
        new PodNetwork(OptionsOf(One)).Sync(Nodes);
        (string from, string to) = (One.StartPod()[0], Two.StartPod()[0]);

        WriteStray();
        Assert.That(network.FindObstacle(), Does.Contain(Stray));
        network.Sync(Nodes);
        Assert.That(network.FindPlugins(), Is.EqualTo(new NodePlugins("keelson", "bridge")));
        var offline = new PodNetwork(options);
        offline.Sync([]);

        Assert.That(FirstFile, Is.EqualTo("0-zz-keelson.conflist"));
        Assert.That(
            ((PodNetwork[])[network, offline]).Select(each => (each.IsStranded("pod"), each.FindObstacle() is null)),
            Is.All.EqualTo((false, true)));
        Assert.That(Packets.Tcp(One.Pod, Two.Pod, to), Is.EqualTo(from));

        File.Delete(Stray);
        offline.Sync(Nodes);
        Assert.That(Directory.GetFiles(Two.Folders.Configuration), Is.EqualTo([Two.ConfigurationFile]));
        Assert.That(offline.FindPlugins(), Is.EqualTo(new NodePlugins("keelson")));
    }

    [Test]
    public void NewNode_WithAStrayFile_NamesNoPluginUntilItKnowsTheCluster()
    {
        WriteStray();
        var network = new PodNetwork(OptionsOf(Two));

        network.Sync([]);
        Assert.That(network.FindPlugins(), Is.Null);

        network.Sync(Nodes);
        Assert.That((network.FindPlugins()?.Used, FirstFile), Is.EqualTo(("keelson", "0-zz-keelson.conflist")));
    }

    [Test]
    public void Node_WhoseMasterChangesThePlugin_MovesItsPods()
    {
        var network = new PodNetwork(OptionsOf(Two));
        network.Sync(Nodes);
        Two.StartPod();
        WriteStray();
        network.Sync(Nodes);

        One.Node.Metadata.Annotations![WellKnown.NetworkPluginAnnotation] = "bridge";
        network.Sync(Nodes);

        Assert.That((network.FindPlugins(), network.IsStranded("pod")), Is.EqualTo((new NodePlugins("bridge"), true)));
        Assert.That(Directory.GetFiles(Two.Folders.Configuration), Is.EqualTo([Stray]));
        Assert.That(network.FindObstacle(), Is.Null);
    }

    private void WriteStray()
    {
        Directory.CreateDirectory(Two.Folders.Configuration);
        File.WriteAllText(Stray, """{"cniVersion":"1.0.0","name":"containerd-net","plugins":[{"type":"bridge"}]}""");
    }
}
