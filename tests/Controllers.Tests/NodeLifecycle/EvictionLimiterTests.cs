using Keelson.Client.Caches;
using Keelson.Controllers.NodeLifecycle;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.NodeLifecycle;

/// <summary>Goal: when many nodes are silent at once, their pods stay: it is more likely the network's fault.</summary>
public sealed class EvictionLimiterTests
{
    private Indexer<Node> _nodes = null!;
    private VirtualTime _time = null!;

    [SetUp]
    public void SetUp() => (_nodes, _time) = (new Indexer<Node>(), new VirtualTime());

    // Kubernetes: 0.1 nodes a second; above 55 % one in 100 seconds, or none in a small zone.
    [TestCase(9, 1, 0.1)]
    [TestCase(4, 6, 0)]
    [TestCase(40, 60, 0.01)]
    [TestCase(1, 2, 0.1, Description = "two are no pattern")]
    [TestCase(0, 10, 0.1, Description = "other zones work, so it is the nodes")]
    public void Rate_DependsOnTheZone(int ready, int notReady, double expected) =>
        Assert.That(new ZoneHealth(ready, notReady).EvictionRate(new EvictionLimits()), Is.EqualTo(expected));

    [TestCase(0.7, 50, 0.1)]
    [TestCase(0.55, 9, 0.02)]
    public void Thresholds_CanBeChosen(double unhealthy, int large, double expected)
    {
        var limits = new EvictionLimits
        {
            UnhealthyZoneThreshold = unhealthy,
            LargeClusterSizeThreshold = large,
            SecondaryNodeEvictionRate = 0.02,
        };
        Assert.That(new ZoneHealth(4, 6).EvictionRate(limits), Is.EqualTo(expected));
    }

    [Test]
    public void NodesOfAZone_TakeTurns()
    {
        Add("a", "Ready west", "False west", "False west", "False east");
        EvictionLimiter turns = Create();
        Assert.That(Ask(turns), Is.EqualTo(new[] { Eviction.Now, Eviction.Later, Eviction.Now }));
        _time.Pass(TimeSpan.FromSeconds(9));
        Assert.That(Ask(turns), Is.All.EqualTo(Eviction.Later));
        _time.Pass(TimeSpan.FromSeconds(1));
        Assert.That(Ask(turns)[0], Is.EqualTo(Eviction.Now));
    }

    [Test]
    public void ClusterWithoutAReadyNode_IsLeftAlone_UntilOneIsBack()
    {
        Add("a", "Unknown west", "Unknown east");
        var heartbeats = new Heartbeats(_time);
        heartbeats.AgeOf("other");
        var turns = new EvictionLimiter(_nodes, heartbeats, new EvictionLimits());
        Assert.That(Ask(turns), Is.All.EqualTo(Eviction.Never));
        _time.Pass(TimeSpan.FromMinutes(1));
        Add("b", "Ready west");
        Assert.That(Ask(turns), Is.All.EqualTo(Eviction.Now));
        Assert.That(heartbeats.AgeOf("other"), Is.EqualTo(TimeSpan.Zero), "all get their full time again");
    }

    [Test]
    public void ExcludedNodes_DoNotCount()
    {
        Add("a", "Unknown west");
        Node other = Create("Ready west", "b");
        other.Metadata.Labels!["node.kubernetes.io/exclude-disruption"] = "";
        _nodes.Set(other);
        Assert.That(Ask(Create()), Is.All.EqualTo(Eviction.Never));
    }

    private EvictionLimiter Create() => new(_nodes, new Heartbeats(_time), new EvictionLimits());

    /// <summary>For all nodes that are not ready.</summary>
    private Eviction[] Ask(EvictionLimiter turns) =>
    [
        .. _nodes.List().Where(NodeTaints.IsDown).OrderBy(static node => node.Metadata.Name)
            .Select(node => turns.For(node, _time.Passed)),
    ];

    private void Add(string prefix, params string[] nodes)
    {
        for (int index = 0; index < nodes.Length; index++)
        {
            _nodes.Set(Create(nodes[index], $"{prefix}{index}"));
        }
    }

    /// <param name="description">Status and zone.</param>
    private static Node Create(string description, string name)
    {
        string[] parts = description.Split(' ');
        var node = new Node { Metadata = Samples.Meta(name) };
        node.Metadata.Namespace = "";
        node.Metadata.Labels = new Dictionary<string, string> { ["topology.kubernetes.io/zone"] = parts[1] };
        string status = parts[0] == "Ready" ? "True" : parts[0];
        node.Status.Conditions = [new NodeCondition { Type = "Ready", Status = status }];
        return node;
    }
}
