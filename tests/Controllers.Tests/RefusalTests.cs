using Keelson.Controllers.DaemonSets;
using Keelson.Controllers.Plans;
using Keelson.Controllers.ReplicaSets;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests;

/// <summary>Goal: an object that a webhook protects does not hold up the work on others.</summary>
public sealed class RefusalTests
{
    [Test]
    public async Task ReplicaSet_WithAProtectedPod_DeletesTheOthers()
    {
        ReplicaSet set = Samples.ReplicaSet(0);
        Pod[] pods = [Samples.Pod("a", set, "Pending"), Samples.Pod("b", set)];
        Plan plan = ReplicaPlan.Of(ReplicaOwner.Of(set), pods, pods, Samples.Now);
        Assert.That(
            await RefusingServer.RequestsOfAsync(plan, "Delete a"), Is.EqualTo(["Delete a", "Delete b", "Update web"]));
    }

    [Test]
    public async Task DaemonSet_WithAProtectedPod_ServesOtherNodes()
    {
        var set = new DaemonSet
        {
            Metadata = Samples.Meta("web"),
            Spec = new DaemonSetSpec { Selector = Samples.Selector(), Template = Samples.Template() },
        };
        ObjectDefaults.Apply(set);
        Node[] nodes = [new() { Metadata = Samples.Meta("node-1") }, new() { Metadata = Samples.Meta("node-2") }];
        Pod[] pods = [RevisionSamples.Pod("a", set, "new:Succeeded")];
        Plan plan = DaemonSetPlan.Of(set, RevisionSamples.History(), (nodes, pods), new FailureBackoff(), Samples.Now);
        Assert.That(
            await RefusingServer.RequestsOfAsync(plan, "Delete a"),
            Is.EqualTo(["Update web", "Delete a", "Create web-"]));
    }
}
