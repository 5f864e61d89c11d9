using Keelson.NodeAgent.Network.Routes;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Two nodes with a router between them, so that their pods talk through VXLAN.</summary>
public abstract class RoutedPairFixture
{
    private TestLan? _lan;

    private protected TestCluster Cluster { get; private set; } = null!;

    private protected RoutedMachine One { get; private set; } = null!;

    private protected RoutedMachine Two { get; private set; } = null!;

    private protected Node[] Nodes => [One.Node, Two.Node];

    [OneTimeSetUp]
    public async Task StartClusterAsync()
    {
        NetworkNamespace.IgnoreIfImpossible();
        Cluster = await TestCluster.StartAsync();
    }

    [OneTimeTearDown]
    public async Task StopClusterAsync() => await (Cluster?.DisposeAsync() ?? ValueTask.CompletedTask);

    [SetUp]
    public void MakeMachines()
    {
        _lan = new TestLan("192.168.1.254/24", "192.168.2.254/24");
        One = new RoutedMachine(_lan, 1, "192.168.1.1/24");
        Two = new RoutedMachine(_lan, 2, "192.168.2.2/24");
    }

    [TearDown]
    public void RemoveMachines()
    {
        One?.Dispose();
        Two?.Dispose();
        _lan?.Dispose();
    }

    private protected PodNetworkOptions OptionsOf(RoutedMachine machine) =>
        machine.OptionsFor(Cluster.Informers.For<Node>());
}
