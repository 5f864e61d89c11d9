using Keelson.Scheduler.Decisions;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: a pod that fits nowhere goes on as soon as it can, by itself or by preemption.</summary>
public sealed class WaitingPodTests
{
    private const string Cordoned = "'unschedulable':true";

    private const string AwayFromWeb = """
        'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[
        {'topologyKey':'topology.kubernetes.io/zone','labelSelector':{'matchLabels':{'app':'web'}},
        'namespaceSelector':{'matchExpressions':[{'key':'exempt','operator':'DoesNotExist'}]}}]}}
        """;

    private SchedulerCore _scheduler = null!;
    private TimeSpan _now;

    [SetUp]
    public void Begin() =>
        (_scheduler, _now) = (new SchedulerCore(new(), new TestRandom(1)), TimeSpan.FromMinutes(1));

    [Test]
    public void Pod_InAQuietCluster_IsTriedEveryFiveMinutes()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        TimeSpan start = _now;
        Hold(Samples.Pod("cpu=2"));
        Assert.That(WaitForNext(minutes: 6), Is.TypeOf<Decision.Wait>());
        Assert.That(WaitForNext(minutes: 6), Is.TypeOf<Decision.Wait>());
        Assert.That(_now - start, Is.EqualTo(TimeSpan.FromMinutes(10)));
    }

    [TestCase(true, "pod")]
    [TestCase(true, "pod label")]
    [TestCase(true, "node")]
    [TestCase(true, "node label")]
    [TestCase(true, "namespace label")]
    [TestCase(false, "pod")]
    [TestCase(false, "node")]
    [TestCase(false, "node label")]
    [TestCase(false, "namespace label")]
    public void AntiAffinity_EndsForTheWholeZone(bool isOwnRule, string change)
    {
        AddNodes(Samples.Node("a", labels: "zone=1", spec: Cordoned), Samples.Node("b", labels: "zone=1"));
        Pod web = Samples.Pod();
        Pod shy = Samples.Pod(spec: AwayFromWeb, labels: "app=db");
        Pod rival = Run(isOwnRule ? web : shy, "a").Clone();
        Hold(isOwnRule ? shy : web);
        rival.Metadata.Labels = null;
        Action apply = change switch
        {
            "pod" => () => _scheduler.RemovePod(rival.Metadata.Uid),
            "pod label" => () => _scheduler.PutPod(rival, _now),
            "node" => () => _scheduler.RemoveNode("a"),
            "node label" => () => AddNodes(Samples.Node("a", labels: "zone=2", spec: Cordoned)),
            _ => () => _scheduler.PutNamespace("default", new Dictionary<string, string> { ["exempt"] = "" }),
        };
        apply();
        Assert.That((WaitForNext() as Decision.Bind)?.Node, Is.EqualTo("b"));
    }

    [Test]
    public void Spread_NoLongerWaitsForAZoneThatIsGone([Values] bool isDeleted)
    {
        AddNodes(Samples.Node("a", labels: "zone=1", spec: Cordoned), Samples.Node("b", labels: "zone=2"));
        Run(Samples.Pod(), "b");
        Hold(Samples.Pod(spec: """
            'topologySpreadConstraints':[{'maxSkew':1,'topologyKey':'topology.kubernetes.io/zone',
            'whenUnsatisfiable':'DoNotSchedule','labelSelector':{'matchLabels':{'app':'web'}}}]
            """));
        if (isDeleted)
        {
            _scheduler.RemoveNode("a");
        }
        else
        {
            AddNodes(Samples.Node("a", spec: Cordoned));
        }

        Assert.That((WaitForNext() as Decision.Bind)?.Node, Is.EqualTo("b"));
    }

    [Test]
    public void ImportantPod_Preempts_WhenAnEqualHasLeft()
    {
        AddNodes(Samples.Node("a", cpu: "2"));
        Pod equal = Run(Samples.Pod("cpu=1", "'priority':9"), "a");
        Pod lesser = Run(Samples.Pod("cpu=1"), "a");
        Hold(Samples.Pod("cpu=2", "'priority':9"));
        AddNodes(Samples.Node("a", cpu: "2"));
        Assert.That(WaitForNext(), Is.Null, "a heartbeat changes nothing");
        _scheduler.RemovePod(equal.Metadata.Uid);
        Assert.That((WaitForNext() as Decision.Preempt)?.Victims.Single().Pod, Is.SameAs(lesser));
    }

    [Test]
    public void ImportantPod_Preempts_WhenAFullNodeIsUncordoned()
    {
        AddNodes(Samples.Node("a", cpu: "1", spec: Cordoned));
        Run(Samples.Pod("cpu=1"), "a");
        Hold(Samples.Pod("cpu=1", "'priority':9"));
        AddNodes(Samples.Node("a", cpu: "1"));
        Assert.That(WaitForNext(), Is.TypeOf<Decision.Preempt>());
    }

    [TestCase(0, typeof(Decision.Wait))]
    [TestCase(9, typeof(Decision.Preempt))]
    public void Decision_ThatWasNotWritten_IsMadeAgain(int priority, Type expected)
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        Run(Samples.Pod("cpu=1"), "a");
        _scheduler.PutPod(Samples.Pod("cpu=1", $"'priority':{priority}"), _now);
        _scheduler.WriteFailed(_scheduler.Next(_now)!, _now);
        Assert.That(_scheduler.Next(_now), Is.Null, "it backs off");
        Assert.That(WaitForNext(), Is.TypeOf(expected));
    }

    [Test]
    public void Preemptor_WhoseNodeIsLost_MakesRoomElsewhere([Values] bool isDeleted)
    {
        FillNodes();
        Terminate(Preempt(Samples.Pod("cpu=1", "'priority':9")).Victims.Single().Pod);
        AddNodes(Samples.Node("a", cpu: "1"));
        Assert.That(WaitForNext(), Is.Null, "a heartbeat wakes no pod");
        AddNodes(Samples.Node("a", cpu: "1", labels: "disk=ssd"));
        Assert.That((WaitForNext() as Decision.Wait)?.Node, Is.EqualTo("a"), "its victim still has time");
        if (isDeleted)
        {
            _scheduler.RemoveNode("a");
        }
        else
        {
            AddNodes(Samples.Node("a", cpu: "1", spec: "'taints':[{'key':'unreachable','effect':'NoSchedule'}]"));
        }

        Assert.That((WaitForNext() as Decision.Preempt)?.Node, Is.EqualTo("b"));
    }

    [Test]
    public void Preemptor_WhoseRoomWasTaken_DoesNotWaitForAPodThatIsNoVictim()
    {
        FillNodes();
        Terminate(Run(Samples.Pod(), "a"), isVictim: false);
        _scheduler.RemovePod(Preempt(Samples.Pod("cpu=1", "'priority':9")).Victims.Single().Uid);
        Run(Samples.Pod("cpu=1", "'priority':10"), "a");
        Assert.That((WaitForNext() as Decision.Preempt)?.Node, Is.EqualTo("b"));
    }

    [Test]
    public void Preemptor_WhoseWritesAreSlow_ChoosesNoFurtherVictims()
    {
        FillNodes();
        Preempt(Samples.Pod("cpu=1", "'priority':9"));
        Run(Samples.Pod("cpu=1"), "c");
        AddNodes(Samples.Node("c", cpu: "1"));
        Assert.That((WaitForNext() as Decision.Wait)?.Node, Is.EqualTo("a"));
    }

    [Test]
    public void Preemptor_ThatHasChanged_TakesItsRoom()
    {
        AddNodes(Samples.Node("a", cpu: "1"));
        Pod victim = Run(Samples.Pod("cpu=1"), "a");
        Pod pod = Preempt(Samples.Pod("cpu=1", "'priority':9")).Pod.Clone();
        Terminate(victim);
        pod.Metadata.Labels!["tier"] = "front";
        _scheduler.PutPod(pod, _now);
        Assert.That(WaitForNext(), Is.TypeOf<Decision.Wait>());
        _scheduler.RemovePod(victim.Metadata.Uid);
        Assert.That(WaitForNext(), Is.TypeOf<Decision.Bind>());
    }

    [Test]
    public void Room_OfAPreemptorThatWentElsewhere_GoesToTheNextPod()
    {
        AddNodes(Samples.Node("a", cpu: "3", labels: "disk=ssd"));
        Terminate(Run(Samples.Pod("cpu=2"), "a"));
        Preempt(Samples.Pod("cpu=2", "'priority':9"));
        Hold(Samples.Pod("cpu=1", "'nodeSelector':{'disk':'ssd'}"));
        AddNodes(Samples.Node("b", cpu: "2"));
        Assert.That((WaitForNext() as Decision.Bind)?.Node, Is.EqualTo("b"));
        Assert.That((WaitForNext() as Decision.Bind)?.Node, Is.EqualTo("a"));
    }

    [Test]
    public void Preemptor_WhoseNodeGoesToAMoreImportantOne_MakesRoomElsewhere()
    {
        FillNodes();
        Decision.Preempt first = Preempt(Samples.Pod("cpu=1", "'priority':5"));
        Pod nominated = first.Pod.Clone();
        nominated.Status.NominatedNodeName = first.Node;
        _scheduler.PutPod(nominated, _now);
        Terminate(first.Victims.Single().Pod);
        Assert.That(Preempt(Samples.Pod("cpu=1", "'priority':9")).Node, Is.EqualTo("a"));
        AddNodes(Samples.Node("a", cpu: "1"));
        // Its status still names the node.
        _scheduler.PutPod(nominated, _now);
        Assert.That((WaitForNext() as Decision.Wait)?.Node, Is.EqualTo("a"), "the more important one stays");
        var second = WaitForNext() as Decision.Preempt;
        Assert.That((second?.Pod, second?.Node), Is.EqualTo((nominated, "b")));
    }

    [Test]
    public void Room_OfAShrinkingPod_IsFreeOnceItsNodeSaysSo()
    {
        AddNodes(Samples.Node("a", cpu: "2"));
        Pod pod = Samples.Pod("cpu=1");
        Run(Holding(pod, "2"), "a");
        Hold(Samples.Pod("cpu=1"));
        Run(Holding(pod, "1"), "a");
        Assert.That(WaitForNext(), Is.TypeOf<Decision.Bind>());
    }

    [TestCase("Infeasible", true)]
    [TestCase("Deferred", false)]
    public void Room_ForAGrowingPod_IsKeptUnlessItsNodeRefuses(string reason, bool isFree)
    {
        AddNodes(Samples.Node("a", cpu: "2"));
        Pod pod = Holding(Samples.Pod("cpu=100"), "1");
        Run(pod, "a");
        Hold(Samples.Pod("cpu=1"));
        pod.Status.Conditions = [new() { Type = "PodResizePending", Status = "True", Reason = reason }];
        Run(pod, "a");
        Assert.That(WaitForNext() is Decision.Bind, Is.EqualTo(isFree));
    }

    private static Pod Holding(Pod pod, string cpu)
    {
        Pod copy = pod.Clone();
        copy.Status.ContainerStatuses =
            [new() { Name = "main", Resources = new() { Requests = new() { ["cpu"] = Quantity.Parse(cpu) } } }];
        return copy;
    }

    private void AddNodes(params Node[] nodes) => Array.ForEach(nodes, _scheduler.PutNode);

    private Pod Run(Pod pod, string node)
    {
        Pod bound = pod.Clone();
        bound.Spec.NodeName = node;
        _scheduler.PutPod(bound, _now);
        return bound;
    }

    private void Hold(Pod pod)
    {
        _scheduler.PutPod(pod, _now);
        Assert.That(_scheduler.Next(_now), Is.TypeOf<Decision.Wait>());
        Assert.That(WaitForNext(), Is.Null);
    }

    /// <summary>Two full nodes; preemption chooses a, whose pod is less important.</summary>
    private void FillNodes()
    {
        AddNodes(Samples.Node("a", cpu: "1"), Samples.Node("b", cpu: "1"));
        Run(Samples.Pod("cpu=1", "'priority':1"), "a");
        Run(Samples.Pod("cpu=1", "'priority':2"), "b");
    }

    private Decision.Preempt Preempt(Pod pod)
    {
        _scheduler.PutPod(pod, _now);
        return (Decision.Preempt)_scheduler.Next(_now)!;
    }

    private void Terminate(Pod pod, bool isVictim = true)
    {
        Pod copy = pod.Clone();
        copy.Metadata.DeletionTimestamp = DateTimeOffset.UnixEpoch;
        copy.Status.Conditions =
            isVictim ? [new() { Type = "DisruptionTarget", Status = "True", Reason = "PreemptionByScheduler" }] : null;
        _scheduler.PutPod(copy, _now);
    }

    /// <summary>The next decision if nothing else changes; null if there is none in that time.</summary>
    private Decision? WaitForNext(int minutes = 1)
    {
        TimeSpan end = _now + TimeSpan.FromMinutes(minutes);
        Decision? next;
        while ((next = _scheduler.Next(_now)) is null && _scheduler.NextIn(_now) is { } pause && _now + pause <= end)
        {
            _now += pause;
        }

        return next;
    }
}
