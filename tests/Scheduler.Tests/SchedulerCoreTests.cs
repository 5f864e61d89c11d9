using Keelson.Objects.PolicyV1;
using Keelson.Scheduler.Decisions;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: each rule of upstream's scheduler decides as it does there, and says so in its words.</summary>
public sealed class SchedulerCoreTests
{
    private const string Taint = "'taints':[{'key':'dedicated','value':'db','effect':'NoSchedule'}]";
    private const string Zone = "topology.kubernetes.io/zone";

    private static readonly TimeSpan Now = TimeSpan.FromMinutes(1);

    private SchedulerCore _scheduler = null!;

    [SetUp]
    public void Begin() => _scheduler = new SchedulerCore(new(), new TestRandom(1));

    [Test]
    public void Pod_GoesWhereMostIsFree()
    {
        AddNodes(Samples.Node("small", cpu: "1"), Samples.Node("large", cpu: "8"));
        Assert.That(Place(Samples.Pod("cpu=500m,memory=512Mi")), Is.EqualTo("large"));
    }

    [Test]
    public void Pods_CountFromTheDecisionOn()
    {
        AddNodes(Samples.Node("a", cpu: "1"), Samples.Node("b", cpu: "1"));
        string?[] nodes = [Place(Samples.Pod("cpu=700m")), Place(Samples.Pod("cpu=700m"))];
        Assert.That(nodes, Is.EquivalentTo(new[] { "a", "b" }));
        Assert.That(ReasonOf(Samples.Pod("cpu=700m")), Is.EqualTo(
            "0/2 nodes are available: 2 Insufficient cpu. no new claims to deallocate, "
            + "preemption: 0/2 nodes are available: "
            + "2 No preemption victims found for incoming pod."));
    }

    /// <summary>The API takes any amount, and one that no number holds must not end the scheduler.</summary>
    [TestCase("cpu=100P", "Insufficient cpu")]
    [TestCase("memory=100E", "Insufficient memory")]
    [TestCase("cpu=90000000000000000000000000000", "Insufficient cpu")]
    public void AmountBeyondAllNodes_IsRefused(string requests, string reason)
    {
        AddNodes(Samples.Node("a"));
        Assert.That(ReasonOf(Samples.Pod(requests)), Does.Contain(reason));
        // Such pods also come with a node that their users have named.
        _scheduler.PutPod(Samples.Pod(requests, "'nodeName':'a'"), Now);
        _scheduler.PutPod(Samples.Pod(requests, "'nodeName':'a'"), Now);
        AddNodes(Samples.Node("b"));
        Assert.That(Place(Samples.Pod("cpu=1,memory=1Gi")), Is.EqualTo("b"));
    }

    /// <summary>Neither a node nor another pod has named the resource before.</summary>
    [Test]
    public void ResourceThatNobodyHas_IsInsufficient()
    {
        AddNodes(Samples.Node("a"));
        Assert.That(ReasonOf(Samples.Pod("nvidia.com/gpu=1")), Does.Contain("1 Insufficient nvidia.com/gpu"));
        Assert.That(Place(Samples.Pod("cpu=1")), Is.EqualTo("a"));
    }

    private static IEnumerable<TestCaseData> Refusals()
    {
        yield return Case("'unschedulable':true", "", "1 node(s) were unschedulable");
        yield return Case(Taint, "", "1 node(s) had untolerated taint(s)");
        yield return Case("", "'nodeSelector':{'disk':'ssd'}", "1 node(s) didn't match Pod's node affinity/selector");
        yield return Case("", $$"""
            'topologySpreadConstraints':[{'maxSkew':1,'topologyKey':'rack','whenUnsatisfiable':'DoNotSchedule',
            'labelSelector':{'matchLabels':{'app':'web'} } }]
            """, "1 node(s) didn't match pod topology spread constraints (missing required label)");
        yield return Case("", """
            'affinity':{'podAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[
            {'topologyKey':'kubernetes.io/hostname','labelSelector':{'matchLabels':{'app':'db'}}}]}}
            """, "1 node(s) didn't match pod affinity rules");

        static TestCaseData Case(string node, string pod, string reason) =>
            new TestCaseData(node, pod, reason).SetName($"Refusal: {reason}");
    }

    [TestCaseSource(nameof(Refusals))]
    public void Refusal_IsNamed(string node, string pod, string reason)
    {
        AddNodes(Samples.Node("a", spec: node));
        Assert.That(ReasonOf(Samples.Pod(spec: pod)), Is.EqualTo(
            $"0/1 nodes are available: {reason}. no new claims to deallocate, preemption: 0/1 nodes are available: "
            + "1 Preemption is not helpful for scheduling."));
    }

    [Test]
    public void Toleration_OpensATaintedNode()
    {
        AddNodes(Samples.Node("a", spec: Taint));
        Pod pod = Samples.Pod(spec: "'tolerations':[{'key':'dedicated','operator':'Exists'}]");
        Assert.That(Place(pod), Is.EqualTo("a"));
    }

    [Test]
    public void NoNodes_IsSaidShortly() =>
        Assert.That(ReasonOf(Samples.Pod()), Is.EqualTo("no nodes available to schedule pods"));

    [Test]
    public void HostPorts_ConflictOnOneNode()
    {
        AddNodes(Samples.Node("a"), Samples.Node("b"));
        const string Port = "'ports':[{'containerPort':80,'hostPort':80,'protocol':'TCP'}]";
        string?[] nodes = [Place(Samples.Pod(container: Port)), Place(Samples.Pod(container: Port))];
        Assert.That(nodes, Is.EquivalentTo(new[] { "a", "b" }));
        Assert.That(ReasonOf(Samples.Pod(container: Port)), Does.StartWith(
            "0/2 nodes are available: 2 node(s) didn't have free ports for the requested pod ports."));
    }

    [Test]
    public void PreferredNode_IsTaken()
    {
        AddNodes(Samples.Node("a", cpu: "8"), Samples.Node("b", labels: "disk=ssd"));
        Pod pod = Samples.Pod("cpu=100m", """
            'affinity':{'nodeAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':10,
            'preference':{'matchExpressions':[{'key':'disk','operator':'In','values':['ssd']}]}}]}}
            """);
        Assert.That(Place(pod), Is.EqualTo("b"));
    }

    [Test]
    public void Spread_KeepsZonesEven()
    {
        AddNodes(
            Samples.Node("a", labels: "zone=1"), Samples.Node("b", labels: "zone=1", cpu: "64"),
            Samples.Node("c", labels: "zone=2"));
        string spread = $$"""
            'topologySpreadConstraints':[{'maxSkew':1,'topologyKey':'{{Zone}}','whenUnsatisfiable':'DoNotSchedule',
            'labelSelector':{'matchLabels':{'app':'web'} } }]
            """;
        string?[] nodes = [.. Enumerable.Range(0, 6).Select(_ => Place(Samples.Pod("cpu=100m", spread)))];
        Assert.That(nodes.Count(node => node == "c"), Is.EqualTo(3));
    }

    [Test]
    public void AntiAffinity_HoldsInBothDirections()
    {
        AddNodes(Samples.Node("a"), Samples.Node("b"));
        const string Alone = """
            'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[
            {'topologyKey':'kubernetes.io/hostname','labelSelector':{'matchLabels':{'app':'web'}}}]}}
            """;
        string? first = Place(Samples.Pod(spec: Alone));
        string? second = Place(Samples.Pod());
        Assert.That(second, Is.Not.EqualTo(first));
        Assert.That(ReasonOf(Samples.Pod(spec: Alone)), Does.StartWith(
            "0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules."));
        Assert.That(Place(Samples.Pod()), Is.EqualTo(second));
    }

    [Test]
    public void Affinity_OfTheFirstOfItsGroup_DoesNotWaitForItself()
    {
        AddNodes(Samples.Node("a", labels: "zone=1"), Samples.Node("b", labels: "zone=2"));
        string together = $$"""
            'affinity':{'podAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[
            {'topologyKey':'{{Zone}}','labelSelector':{'matchLabels':{'app':'web'} } }]} }
            """;
        string?[] nodes = [.. Enumerable.Range(0, 4).Select(_ => Place(Samples.Pod(spec: together)))];
        Assert.That(nodes, Is.All.EqualTo(nodes[0]).And.All.Not.Null);
    }

    [Test]
    public void Gates_KeepAPodOut_UntilTheyAreGone()
    {
        AddNodes(Samples.Node("a"));
        Pod pod = Samples.Pod(spec: "'schedulingGates':[{'name':'quota'}]");
        _scheduler.PutPod(pod, Now);
        Assert.That(_scheduler.Next(Now), Is.Null);
        pod = (Pod)pod.Clone();
        pod.Spec.SchedulingGates = null;
        Assert.That(Place(pod), Is.EqualTo("a"));
    }

    [Test]
    public void OtherSchedulers_KeepTheirPods()
    {
        AddNodes(Samples.Node("a"));
        Pod pod = Samples.Pod();
        pod.Spec.SchedulerName = "mine";
        _scheduler.PutPod(pod, Now);
        Assert.That(_scheduler.Next(Now), Is.Null);
    }

    [Test]
    public void HigherPriority_GoesFirst()
    {
        AddNodes(Samples.Node("a"));
        Pod low = Samples.Pod();
        Pod high = Samples.Pod(spec: "'priority':1000");
        _scheduler.PutPod(low, Now);
        _scheduler.PutPod(high, Now);
        Assert.That(_scheduler.Next(Now)!.Pod, Is.SameAs(high));
        Assert.That(_scheduler.Next(Now)!.Pod, Is.SameAs(low));
    }

    [Test]
    public void WaitingPod_IsTriedAgain_WhenAChangeHelps_AndNotBefore()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        Assert.That(Place(Samples.Pod("cpu=2")), Is.Null);
        TimeSpan later = Now + TimeSpan.FromSeconds(30);
        _scheduler.PutNode(Samples.Node("b", cpu: "1"));
        Assert.That(_scheduler.Next(later), Is.Null);
        _scheduler.PutNode(Samples.Node("c", cpu: "4"));
        Assert.That(_scheduler.Next(later), Is.TypeOf<Decision.Bind>());
    }

    [Test]
    public void FailedBinding_FreesTheNode_AndIsRetriedAfterAWhile()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        Pod pod = Samples.Pod("cpu=800m");
        Assert.That(Place(pod), Is.EqualTo("a"));
        _scheduler.BindFailed(pod, Now);
        Assert.That(_scheduler.Next(Now), Is.Null);
        Assert.That(_scheduler.NextIn(Now), Is.EqualTo(TimeSpan.FromSeconds(1)));
        Assert.That(_scheduler.Next(Now + TimeSpan.FromSeconds(1)), Is.TypeOf<Decision.Bind>());
    }

    [Test]
    public void PlaceOfAFailedBinding_GoesToTheNextPod()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        Pod first = Samples.Pod("cpu=800m");
        Pod second = Samples.Pod("cpu=800m");
        Assert.That((Place(first), Place(second)), Is.EqualTo(("a", (string?)null)));
        _scheduler.BindFailed(first, Now);
        _scheduler.RemovePod(first.Metadata.Uid);
        Assert.That(WaitForNext()?.Pod, Is.SameAs(second));
    }

    [Test]
    public void PlaceThatWasKeptForADeletedPod_GoesToTheNextPod()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        Pod victim = Samples.Pod("cpu=800m", "'priority':1");
        Pod important = Samples.Pod("cpu=800m", "'priority':5");
        Pod next = Samples.Pod("cpu=800m");
        Assert.That((Place(victim), Place(important), Place(next)), Is.EqualTo(("a", (string?)null, (string?)null)));
        _scheduler.RemovePod(victim.Metadata.Uid);
        Assert.That(_scheduler.Next(Now), Is.Null);
        _scheduler.RemovePod(important.Metadata.Uid);
        Assert.That(WaitForNext()?.Pod, Is.SameAs(next));
    }

    [Test]
    public void WaitingPod_IsTriedAgain_WhenTheNeighbourItNeedsHasCome()
    {
        AddNodes(Samples.Node("a"));
        Pod pod = Samples.Pod(spec: """
            'affinity':{'podAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[
            {'topologyKey':'kubernetes.io/hostname','labelSelector':{'matchLabels':{'app':'db'}}}]}}
            """);
        Assert.That(Place(pod), Is.Null);
        Pod neighbour = Samples.Pod(labels: "app=db");
        neighbour.Spec.NodeName = "a";
        _scheduler.PutPod(neighbour, Now);
        Assert.That(WaitForNext()?.Pod, Is.SameAs(pod));
    }

    [Test]
    public void ImportantPod_TakesTheLeastImportantPlace_AndKeepsItUntilItIsFree()
    {
        AddNodes(Samples.Node("a", cpu: "1"), Samples.Node("b", cpu: "1"));
        Pod cheap = Samples.Pod("cpu=800m", "'priority':1");
        Pod dear = Samples.Pod("cpu=800m", "'priority':5");
        string? free = Place(cheap);
        Place(dear);
        Pod urgent = Samples.Pod("cpu=800m", "'priority':100");
        _scheduler.PutPod(urgent, Now);
        var preempt = (Decision.Preempt)_scheduler.Next(Now)!;
        Assert.That((preempt.Node, preempt.Victims.Single().Pod), Is.EqualTo((free, cheap)));

        // A less important pod does not get the place while the victim leaves.
        TimeSpan later = Now + TimeSpan.FromSeconds(20);
        _scheduler.RemovePod(cheap.Metadata.Uid);
        _scheduler.PutPod(Samples.Pod("cpu=800m", "'priority':50"), later);
        List<Decision> decisions = [];
        while (_scheduler.Next(later) is { } decision)
        {
            decisions.Add(decision);
        }

        Assert.That(decisions.OfType<Decision.Bind>().Select(bind => (bind.Pod, bind.Node)), Is.EqualTo(new[]
        {
            (urgent, free),
        }));
    }

    [Test]
    public void PreferredAntiAffinity_KeepsItsWeight_WhenEveryNodeHasReplicas()
    {
        AddNodes(Samples.Node("large", cpu: "64"), Samples.Node("small", cpu: "1"));
        for (int index = 0; index < 11; index++)
        {
            _scheduler.PutPod(Samples.Pod("cpu=200m", $"'nodeName':'{(index < 6 ? "large" : "small")}'"), Now);
        }

        Pod pod = Samples.Pod(spec: """
            'affinity':{'podAntiAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':1,
            'podAffinityTerm':{'topologyKey':'kubernetes.io/hostname','labelSelector':{'matchLabels':{'app':'web'}}}}]}}
            """);
        Assert.That(Place(pod), Is.EqualTo("small"));
    }

    [TestCase("'initContainers':[{'name':'proxy','restartPolicy':'Always','resources':{'requests':{'cpu':'3'}}}]")]
    [TestCase("'resources':{'requests':{'cpu':'3'}}")]
    [TestCase("'overhead':{'cpu':'3'}")]
    public void RequestsBesideThoseOfContainers_MakeANodeLessFree(string spec)
    {
        AddNodes(Samples.Node("a"), Samples.Node("b"));
        _scheduler.PutPod(Samples.Pod(spec: $"'nodeName':'a',{spec}"), Now);
        _scheduler.PutPod(Samples.Pod("cpu=1", "'nodeName':'b'"), Now);
        Assert.That(Place(Samples.Pod()), Is.EqualTo("b"));
    }

    [Test]
    public void Spread_WithAnEmptySelector_CountsNoPods()
    {
        AddNodes(Samples.Node("a"), Samples.Node("b", spec: Taint));
        Assert.That(Place(Samples.Pod(labels: "app=db")), Is.EqualTo("a"));
        Pod pod = Samples.Pod(spec: """
            'topologySpreadConstraints':[{'maxSkew':1,'topologyKey':'kubernetes.io/hostname',
            'whenUnsatisfiable':'DoNotSchedule','labelSelector':{}}]
            """);
        Assert.That(Place(pod), Is.EqualTo("a"));
    }

    [Test]
    public void Affinity_OfTheFirstOfItsGroup_IgnoresPodsOutsideAllZones([Values("gone", "plain")] string node)
    {
        AddNodes(Samples.Node("a", labels: "zone=1"), Samples.Node("plain"));
        _scheduler.PutPod(Samples.Pod(spec: $"'nodeName':'{node}'"), Now);
        Pod pod = Samples.Pod(spec: $$"""
            'affinity':{'podAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[
            {'topologyKey':'{{Zone}}','labelSelector':{'matchLabels':{'app':'web'} } }]} }
            """);
        Assert.That(Place(pod), Is.EqualTo("a"));
    }

    [Test]
    public void Affinity_IsNotSatisfiedByANominatedPod()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        Assert.That(Place(Samples.Pod("cpu=1")), Is.EqualTo("a"));
        Assert.That(Place(Samples.Pod("cpu=1", "'priority':9", "app=db")), Is.Null);
        Pod pod = Samples.Pod(spec: """
            'affinity':{'podAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[
            {'topologyKey':'kubernetes.io/hostname','labelSelector':{'matchLabels':{'app':'db'}}}]}}
            """);
        Assert.That(Place(pod), Is.Null);
    }

    [Test]
    public void Preemption_AmongManyNodes_FindsTheOneThatBreaksNoBudget()
    {
        PodDisruptionBudget budget = Samples.Read<PodDisruptionBudget>(
            "{'metadata':{'namespace':'default'},'spec':{'selector':{'matchLabels':{'app':'db'}}}}");
        _scheduler = new SchedulerCore(new(), new TestRandom(1)) { Budgets = _ => [budget] };
        for (int index = 0; index < 300; index++)
        {
            AddNodes(Samples.Node($"n{index}", cpu: "1"));
            _scheduler.PutPod(Samples.Pod("cpu=1", $"'nodeName':'n{index}'", index == 150 ? "" : "app=db"), Now);
        }

        _scheduler.PutPod(Samples.Pod("cpu=1", "'priority':9"), Now);
        Assert.That((_scheduler.Next(Now) as Decision.Preempt)?.Node, Is.EqualTo("n150"));
    }

    private void AddNodes(params Node[] nodes)
    {
        foreach (Node node in nodes)
        {
            _scheduler.PutNode(node);
        }
    }

    private string? Place(Pod pod)
    {
        _scheduler.PutPod(pod, Now);
        return (_scheduler.Next(Now) as Decision.Bind)?.Node;
    }

    /// <summary>The next decision if nothing else changes; null if there is none within a minute.</summary>
    private Decision? WaitForNext()
    {
        TimeSpan now = Now;
        Decision? next;
        while ((next = _scheduler.Next(now)) is null && _scheduler.NextIn(now) is { TotalMinutes: < 1 } pause)
        {
            now += pause;
        }

        return next;
    }

    private string ReasonOf(Pod pod)
    {
        _scheduler.PutPod(pod, Now);
        return ((Decision.Wait)_scheduler.Next(Now)!).Reason;
    }
}
