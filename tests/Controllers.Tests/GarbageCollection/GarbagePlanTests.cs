using Keelson.Controllers.GarbageCollection;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.GarbageCollection;

/// <summary>Goal: objects go with their last owner, and never before.</summary>
public sealed class GarbagePlanTests
{
    private static readonly ReplicaSet Owner = Samples.ReplicaSet(1, "owner");
    private static readonly ReplicaSet Other = Samples.ReplicaSet(1, "other");

    [TestCase("Present", "")]
    [TestCase("Present Present", "")]
    [TestCase("Gone", "delete pod a")]
    [TestCase("Missing", "absent? owner; delete pod a", Description = "a cache that is behind is no proof")]
    [TestCase("Gone Gone", "delete pod a")]
    [TestCase("Gone Present", "disown a")]
    [TestCase("Present Missing", "absent? other; disown a")]
    [TestCase("WaitsForDependents", "delete pod a")]
    [TestCase("WaitsForDependents Present", "disown a")]
    public void Object_GoesWithItsLastOwner(string owners, string expected)
    {
        Pod pod = Samples.Pod("a");
        OwnerState[] states =
        [
            .. owners.Split(' ').Zip([Owner, Other]).Select(static next => new OwnerState(
                OwnerReferences.ReferenceTo(next.Second), Enum.Parse<OwnerPresence>(next.First), next.Second)),
        ];
        Assert.That(Describe(GarbagePlan.Of(pod, states, [])), Is.EqualTo(expected));
    }

    /// <summary>
    /// The server may have an owner that the caches do not have yet, and that they never see if it goes soon.
    /// </summary>
    [TestCase("Missing", true)]
    [TestCase("Present", false)]
    public void OwnerThatNoCacheHas_IsAskedForAgain(string presence, bool isAsked)
    {
        var state = new OwnerState(OwnerReferences.ReferenceTo(Owner), Enum.Parse<OwnerPresence>(presence), Owner);
        Assert.That(GarbagePlan.Of(Samples.Pod("a"), [state], []).RequeueAfter is not null, Is.EqualTo(isAsked));
    }

    [TestCase("orphan", "disown a; disown b", Description = "a third one may not be in the caches yet")]
    [TestCase("foregroundDeletion", "", Description = "it waits for its pods")]
    [TestCase("other", "")]
    public void DeletedOwner_FollowsItsFinalizer(string finalizer, string expected)
    {
        ReplicaSet owner = Samples.ReplicaSet(2, "owner");
        owner.Metadata.DeletionTimestamp = Samples.Now;
        owner.Metadata.Finalizers = [finalizer];
        Pod[] pods = [Samples.Pod("a", owner), Samples.Pod("b", owner)];
        Assert.That(Describe(GarbagePlan.Of(owner, [], pods)), Is.EqualTo(expected));
        Assert.That(
            Describe(GarbagePlan.Of(owner, [], [])), Is.EqualTo(finalizer == "other" ? "" : "let go owner"));
    }

    [Test]
    public void DependentThatDoesNotBlock_IsNotWaitedFor()
    {
        ReplicaSet owner = Samples.ReplicaSet(2, "owner");
        owner.Metadata.DeletionTimestamp = Samples.Now;
        owner.Metadata.Finalizers = ["foregroundDeletion"];
        Pod pod = Samples.Pod("a", owner);
        pod.Metadata.OwnerReferences![0].BlockOwnerDeletion = false;
        Assert.That(Describe(GarbagePlan.Of(owner, [], [pod])), Is.EqualTo("let go owner"));
    }

    [TestCase("WaitsForDependents", "Foreground")]
    [TestCase("Gone", "Background")]
    public void Deletion_OfAnOwnerInTheMiddle_IsPassedOn(string presence, string expected)
    {
        ReplicaSet middle = Samples.ReplicaSet(2, "middle", Owner);
        var state = new OwnerState(
            middle.Metadata.OwnerReferences![0], Enum.Parse<OwnerPresence>(presence), Owner);
        Plan plan = GarbagePlan.Of(middle, [state], [Samples.Pod("a", middle)]);
        Assert.That(((Write.Delete)plan.Writes.Single()).Propagation, Is.EqualTo(expected));
    }

    [Test]
    public void Patches_KeepTheEntriesOfOthers()
    {
        Pod pod = Samples.Pod("a");
        pod.Metadata.OwnerReferences = [OwnerReferences.ReferenceTo(Owner), OwnerReferences.ReferenceTo(Other)];
        pod.Metadata.Finalizers = ["orphan", "example.com/mine"];
        const string Rest = """{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"other","uid":"uid-of-other","""
            + "\"controller\":true,\"blockOwnerDeletion\":true}";
        Assert.That(GarbagePatches.Disown(pod, [Owner.Metadata.Uid]).Json, Is.EqualTo(
            $$$"""{"metadata":{"uid":"uid-of-a","resourceVersion":"1","ownerReferences":[{{{Rest}}}]}}"""));
        Assert.That(GarbagePatches.RemoveFinalizer(pod, "orphan").Json, Is.EqualTo(
            """{"metadata":{"uid":"uid-of-a","resourceVersion":"1","finalizers":["example.com/mine"]}}"""));
    }

    [TestCase("labels", false, Description = "an object that changes all the time has to go, too")]
    [TestCase("no owner", true)]
    [TestCase("second owner", true)]
    [TestCase("finalizer", true, Description = "its own dependents shall stay now")]
    public async Task Object_ChangedSinceItWasCached_GoesOnlyIfThatDoesNotMatter(string change, bool stays)
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        await client.CreateAsync(new Namespace { Metadata = { Name = "late" } });
        ConfigMap cached = await client.CreateAsync(new ConfigMap
        {
            Metadata = { Namespace = "late", Name = "a", OwnerReferences = [OwnerReferences.ReferenceTo(Owner)] },
        });
        ConfigMap next = cached.Clone();
        next.Metadata.Labels = new() { ["changed"] = "yes" };
        next.Metadata.Finalizers = change == "finalizer" ? ["orphan"] : null;
        if (change == "no owner")
        {
            next.Metadata.OwnerReferences = null;
        }

        if (change == "second owner")
        {
            next.Metadata.OwnerReferences!.Add(new() { ApiVersion = "v1", Kind = "Pod", Name = "b", Uid = "b" });
        }

        await client.UpdateAsync(next);
        var gone = new OwnerState(OwnerReferences.ReferenceTo(Owner), OwnerPresence.Gone, Owner);
        await RefusingServer.RunAsync(client, GarbagePlan.Of(cached, [gone], []));
        Assert.That(await client.FindAsync<ConfigMap>("late", "a") is not null, Is.EqualTo(stays));
    }

    private static string Describe(Plan plan) => string.Join("; ", plan.Writes.Select(static write => write switch
    {
        Write.ConfirmAbsence => $"absent? {write.Target.Metadata.Name}",
        Write.Patch { Json: var json } when json.Contains("finalizers") => $"let go {write.Target.Metadata.Name}",
        Write.Patch => $"disown {write.Target.Metadata.Name}",
        _ => PlanText.Of(new Plan { Writes = [write] }),
    }));
}
