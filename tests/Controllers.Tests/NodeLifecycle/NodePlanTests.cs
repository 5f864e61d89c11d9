using Keelson.Controllers.NodeLifecycle;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.NodeLifecycle;

/// <summary>Goal: a node that is in trouble is noticed, and gets no new pods.</summary>
public sealed class NodePlanTests
{
    [TestCase("Ready=True", 10, "")]
    [TestCase("Ready=True", 49, "")]
    [TestCase("Ready=True", 50, "status")]
    [TestCase("", 59, "", Description = "a new node has more time")]
    [TestCase("", 60, "status")]
    [TestCase("Ready=False", 10, "not-ready:NoSchedule not-ready:NoExecute")]
    [TestCase("Ready=Unknown", 10, "unreachable:NoSchedule unreachable:NoExecute")]
    [TestCase("MemoryPressure=True PIDPressure=True", 10, "memory-pressure:NoSchedule pid-pressure:NoSchedule")]
    public void Conditions_BecomeTaints(string conditions, int silentSeconds, string expected) =>
        Assert.That(Describe(PlanFor(NodeWith(conditions), silentSeconds)), Is.EqualTo(expected));

    [Test]
    public void SilentNode_BecomesUnknown_OnceAndForAll()
    {
        Plan plan = PlanFor(NodeWith("Ready=True"), 50);
        var unknown = (Node)plan.Writes.Single().Target;
        Assert.That(
            unknown.Status.Conditions!.Select(static next => $"{next.Type} {next.Status} {next.Reason}"),
            Is.EqualTo(new[]
            {
                "Ready Unknown NodeStatusUnknown",
                "MemoryPressure Unknown NodeStatusNeverUpdated",
                "DiskPressure Unknown NodeStatusNeverUpdated",
                "PIDPressure Unknown NodeStatusNeverUpdated",
            }));
        Assert.That(
            PlanText.EventsOf(plan), Is.EqualTo(new[] { "Normal NodeNotReady Node n status is now: NodeNotReady" }));

        Plan next = PlanFor(unknown, 51);
        var tainted = (Node)next.Writes.Single().Target;
        Assert.That(Describe(next), Is.EqualTo("unreachable:NoSchedule unreachable:NoExecute"));
        Assert.That(PlanFor(tainted, 52).Writes, Is.Empty);
        tainted.Status.Conditions = NodeWith("Ready=True").Status.Conditions;
        Assert.That(((Node)PlanFor(tainted, 0).Writes.Single().Target).Spec.Taints, Is.Empty, "it is back");
    }

    [TestCase("Ready=Unknown", "unreachable")]
    [TestCase("Ready=False", "not-ready")]
    public void AutonomousNode_KeepsItsPods_UntilItIsOutOfService(string conditions, string taint)
    {
        Node node = NodeWith(conditions);
        node.Metadata.Annotations = new() { [Objects.WellKnown.AutonomousAnnotation] = "true" };
        Assert.That(Describe(PlanFor(node, 10)), Is.EqualTo($"{taint}:NoSchedule"));
        Assert.That(NodeTaints.AwaitsEviction(node), Is.False);
        Assert.That(ZoneHealth.Of([node, NodeWith("Ready=True")]).Values, Is.EqualTo([new ZoneHealth(1, 0)]));

        node.Spec.Taints = [new Taint { Key = "node.kubernetes.io/out-of-service", Effect = "NoSchedule" }];
        Assert.That(Describe(PlanFor(node, 10)), Does.EndWith($"{taint}:NoExecute"));
    }

    [Test]
    public void Eviction_WaitsForItsTurn()
    {
        Node node = NodeWith("Ready=False");
        Plan plan = NodePlan.Of(node, [], TimeSpan.Zero, Eviction.Later, Samples.Now);
        Assert.That(NodeTaints.AwaitsEviction(node));
        Assert.That(Describe(plan), Is.EqualTo("not-ready:NoSchedule"));
    }

    [Test]
    public void TaintsOfPeople_Stay()
    {
        Node node = NodeWith("Ready=True");
        node.Spec.Unschedulable = true;
        node.Spec.Taints = [new Taint { Key = "gpu", Effect = "NoSchedule" }];
        Assert.That(Describe(PlanFor(node, 0)), Is.EqualTo("gpu:NoSchedule unschedulable:NoSchedule"));
    }

    [Test]
    public void PodsOfAnUnreachableNode_AreNotReady()
    {
        Node node = (Node)PlanFor(NodeWith("Ready=Unknown"), 0).Writes[0].Target;
        Pod[] pods = [Samples.Pod("a"), Samples.Pod("b", state: "Pending")];
        Plan plan = NodePlan.Of(node, pods, TimeSpan.Zero, Eviction.Now, Samples.Now);
        Assert.That(plan.Writes.Select(static write => write.Target.Metadata.Name), Is.EqualTo(new[] { "a" }));
        Assert.That(((Write.Patch)plan.Writes[0]).Subresource, Is.EqualTo("status"));
    }

    [TestCase("Ready=False", -60, true)]
    [TestCase("Ready=False", 0, true)]
    [TestCase("Ready=False", 1, false, Description = "the node still reports its pods")]
    [TestCase("Ready=Unknown", 1, true)]
    [TestCase("Ready=True", -60, false)]
    public void Pod_ReadyFromBeforeItsNodeFailed_IsNotReady(string condition, int readyAfterSeconds, bool isMarked)
    {
        Node node = NodeWith(condition);
        node.Status.Conditions![0].LastTransitionTime = Samples.Now;
        Pod pod = Samples.BecomeReady(Samples.Pod("a"), Samples.Now.AddSeconds(readyAfterSeconds));
        Plan plan = NodePlan.Of(node, [pod], TimeSpan.Zero, Eviction.Now, Samples.Now.AddSeconds(5));
        Assert.That(plan.Writes.OfType<Write.Patch>().Any(), Is.EqualTo(isMarked));
    }

    [Test]
    public async Task RefusedWrites_KeepNoOtherPodReady()
    {
        Plan plan = NodePlan.Of(
            NodeWith("Ready=Unknown"), [Samples.Pod("a"), Samples.Pod("b")], TimeSpan.Zero, Eviction.Now, Samples.Now);
        Assert.That(
            await RefusingServer.RequestsOfAsync(plan, "Update n", "Patch a"),
            Is.EqualTo(["Update n", "Patch a", "Patch b"]));
    }

    [Test]
    public void NodeInACutOffCluster_KeepsItsPods()
    {
        var evicted = (Node)PlanFor(NodeWith("Ready=Unknown"), 0).Writes[0].Target;
        Plan plan = NodePlan.Of(evicted, [], TimeSpan.Zero, Eviction.Never, Samples.Now);
        Assert.That(Describe(plan), Is.EqualTo("unreachable:NoSchedule"));
    }

    private static Plan PlanFor(Node node, int silentSeconds) =>
        NodePlan.Of(node, [], TimeSpan.FromSeconds(silentSeconds), Eviction.Now, Samples.Now);

    private static Node NodeWith(string conditions)
    {
        var node = new Node { Metadata = Samples.Meta("n") };
        node.Metadata.Namespace = "";
        node.Status.Conditions =
        [
            .. conditions.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static text => text.Split('='))
                .Select(static parts => new NodeCondition { Type = parts[0], Status = parts[1] }),
        ];
        return node;
    }

    private static string Describe(Plan plan) => string.Join(' ', plan.Writes.SelectMany(static write => write switch
    {
        Write.UpdateStatus => ["status"],
        Write.Update => ((Node)write.Target).Spec.Taints!.Select(static taint =>
            $"{taint.Key.Replace("node.kubernetes.io/", "")}:{taint.Effect}"),
        _ => [write.ToString()],
    }));
}
