using Keelson.Controllers.Attachments;
using Keelson.Controllers.DaemonSets;
using Keelson.Controllers.GarbageCollection;
using Keelson.Controllers.Plans;
using Keelson.Controllers.ReplicaSets;
using Keelson.Controllers.Tests.World;
using Keelson.Controllers.VolumeProtection;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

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

    [Test]
    public async Task Owner_WithAProtectedDependent_OrphansTheOthers()
    {
        ReplicaSet owner = Samples.ReplicaSet(2);
        (owner.Metadata.DeletionTimestamp, owner.Metadata.Finalizers) = (Samples.Now, [GarbagePlan.Orphan]);
        Plan plan = GarbagePlan.Of(owner, [], [Samples.Pod("a", owner), Samples.Pod("b", owner)]);
        Assert.That(await RefusingServer.RequestsOfAsync(plan, "Patch a"), Is.EqualTo(["Patch a", "Patch b"]));
    }

    [Test]
    public async Task Node_WithAProtectedAttachment_LosesTheOthers()
    {
        Dictionary<string, VolumeAttachment> attachments = new()
        {
            ["a"] = new() { Metadata = Samples.Meta("a") },
            ["b"] = new() { Metadata = Samples.Meta("b") },
        };
        var volumes = new NodeVolumes(new Node(), attachments, new HashSet<string>());
        Plan plan = DetachPlan.Of(volumes, new Dictionary<string, TimeSpan>(), Samples.Now).Plan;
        Assert.That(await RefusingServer.RequestsOfAsync(plan, "Delete a"), Is.EqualTo(["Delete a", "Delete b"]));
    }

    [Test]
    public async Task Namespace_WithAProtectedClaim_LosesTheOthers()
    {
        PersistentVolumeClaim[] claims =
            [new() { Metadata = Samples.Meta("a") }, new() { Metadata = Samples.Meta("b") }];
        foreach (PersistentVolumeClaim claim in claims)
        {
            claim.Metadata.DeletionTimestamp = Samples.Now;
            claim.Metadata.Finalizers = [WellKnown.ClaimFinalizer];
        }

        Plan plan = ProtectionPlan.Of(claims, static _ => []);
        Assert.That(await RefusingServer.RequestsOfAsync(plan, "Update a"), Is.EqualTo(["Update a", "Update b"]));
    }
}
