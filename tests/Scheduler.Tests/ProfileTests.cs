using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Decisions;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: each setting of a profile changes where its pods go, and where nobody else's do.</summary>
public sealed class ProfileTests
{
    private SchedulerCore _scheduler = null!;

    [TestCase("LeastAllocated", "0 1 1 1")]
    [TestCase("MostAllocated", "0 0 0 3")]
    [TestCase("RequestedToCapacityRatio", "0 0 1 2")]
    public void Strategy_SpreadsOrPacks(string type, string expected)
    {
        // Best at half of the processors.
        var scoring = new ResourceScoring
        {
            Type = Enum.Parse<ScoringType>(type),
            Resources = [("cpu", 1)],
            Shape = [(0, 0), (50, 10), (60, 0)],
        };
        Begin(
            new()
            {
                Scoring = scoring,
                Weights = new Dictionary<SchedulerPlugins,
                int>
                { [SchedulerPlugins.NodeResourcesFit] = 1 },
            },
            "a",
            "b",
            "c",
            "d");
        string[] nodes = [.. Enumerable.Range(0, 3).Select(_ => Place(Samples.Pod("cpu=1")))];
        Assert.That(string.Join(' ', "abcd".Select(node => nodes.Count(each => each == $"{node}")).Order()), Is.EqualTo(
            expected));
    }

    [Test]
    public void AddedAffinity_HoldsOnlyForItsProfile()
    {
        NodeSelectorTerm term = new() { MatchExpressions = [new() { Key = "pool", Operator = "Exists" }] };
        Begin(
            new()
            {
                AddedAffinity =
                    new() { RequiredDuringSchedulingIgnoredDuringExecution = new() { NodeSelectorTerms = [term] } },
            },
            "a");
        Assert.That(Place(Samples.Pod()), Does.Contain("1 node(s) didn't match scheduler-enforced node affinity"));
        Pod other = Samples.Pod();
        other.Spec.SchedulerName = "plain";
        Assert.That(Place(other), Is.EqualTo("a"));
    }

    [TestCase("NodeResourcesFit", "cpu=9", "")]
    [TestCase("NodeAffinity", "", "'nodeSelector':{'disk':'ssd'}")]
    public void DisabledFilter_RefusesNoNode(string plugin, string requests, string spec)
    {
        Begin(new() { DisabledFilters = Enum.Parse<SchedulerPlugins>(plugin) }, "a");
        Assert.That(Place(Samples.Pod(requests, spec)), Is.EqualTo("a"));
    }

    [Test]
    public void IgnoredResources_NeedNotBeOnTheNode()
    {
        Begin(new() { IgnoredResources = ["a.io/x"], IgnoredResourceGroups = ["b.io"] }, "a");
        Assert.That(Place(Samples.Pod("a.io/x=1,b.io/y=1")), Is.EqualTo("a"));
        Assert.That(Place(Samples.Pod("a.io/y=1")), Does.Contain("Insufficient a.io/y"));
    }

    [Test]
    public void DefaultConstraints_SpreadSiblings()
    {
        Begin(
            new()
            {
                DefaultConstraints = [new() { TopologyKey = "rack", MaxSkew = 1, WhenUnsatisfiable = "DoNotSchedule" }],
            },
            "a");
        Assert.That(Place(Samples.Pod()), Does.Contain("topology spread constraints (missing required label)"));
    }

    [Test]
    public void Profile_WithoutPreemption_LetsItsPodsWait()
    {
        Begin(new() { Preempts = false }, "a");
        Place(Samples.Pod("cpu=4"));
        Assert.That(
            Place(Samples.Pod("cpu=1", "'priority':9")), Is.EqualTo("0/1 nodes are available: 1 Insufficient cpu."));
    }

    private void Begin(SchedulerProfile profile, params string[] nodes)
    {
        _scheduler = new SchedulerCore(new() { Profiles = [profile, new() { Name = "plain" }] }, new TestRandom(1))
        {
            SiblingsOf = static pod => new() { MatchLabels = pod.Metadata.Labels },
        };
        Array.ForEach(nodes, node => _scheduler.PutNode(Samples.Node(node)));
    }

    private string Place(Pod pod)
    {
        _scheduler.PutPod(pod, TimeSpan.Zero);
        return _scheduler.Next(TimeSpan.Zero) switch
        {
            Decision.Bind bind => bind.Node,
            Decision.Wait wait => wait.Reason,
            var other => $"{other}",
        };
    }
}
