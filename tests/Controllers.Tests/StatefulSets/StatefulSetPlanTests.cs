using Keelson.Controllers.History;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.StatefulSets;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.StatefulSets;

/// <summary>
/// Goal: pods come, go and change in their order, and claims go only as the policy says. A state has a word for each
/// ordinal from 0: its pod, or a dash.
/// </summary>
public sealed class StatefulSetPlanTests
{
    [TestCase(3, "-", "+web-0:new", "+web-0:new +web-1:new +web-2:new")]
    [TestCase(2, "new:Running", "", "+web-1:new")]
    [TestCase(2, "new:ending", "", "+web-1:new")]
    [TestCase(2, "new:Failed new:Succeeded", "-web-0", "-web-0 -web-1")]
    [TestCase(1, "new new new", "-web-2", "-web-2 -web-1")]
    [TestCase(1, "new new new:ending", "", "-web-1")]
    [TestCase(1, "new new new:Running", "-web-2", "-web-2 -web-1")]
    [TestCase(1, "new new:Running new:Running", "", "-web-2 -web-1")]
    [TestCase(1, "new:Running new", "", "-web-1")]
    [TestCase(3, "old old old", "-web-2", "-web-2")]
    [TestCase(3, "old old -", "+web-2:new", "+web-2:new")]
    [TestCase(3, "old old new:Running", "", "")]
    [TestCase(3, "old:Running old new", "", "-web-1")]
    [TestCase(2, "old old old", "-web-2", "-web-2")]
    [TestCase(2, "new new", "", "")]
    public void Pods_ChangeInOrder_OrInParallel(int replicas, string state, string ordered, string parallel)
    {
        StatefulSet set = Set(replicas);
        Assert.That(Changes(PlanFor(set, state)), Is.EqualTo(ordered));
        set.Spec.PodManagementPolicy = "Parallel";
        Assert.That(Changes(PlanFor(set, state)), Is.EqualTo(parallel));
    }

    [TestCase(0, 2, "old old old", "-web-2")]
    [TestCase(0, 2, "old old new", "")]
    [TestCase(0, 2, "old - new", "+web-1:old")]
    [TestCase(0, 9, "old old old", "")]
    [TestCase(1, 0, "new new new", "+web-3:new")]
    [TestCase(1, 0, "new new new new", "-web-0")]
    [TestCase(1, 2, "- old old new", "")]
    public void Partition_CountsFromTheStart(int start, int partition, string state, string changes)
    {
        StatefulSet set = Set(3);
        set.Spec.Ordinals = new StatefulSetOrdinals { Start = start };
        set.Spec.UpdateStrategy.RollingUpdate!.Partition = partition;
        Assert.That(Changes(PlanFor(set, state)), Is.EqualTo(changes));
    }

    [TestCase("old old", "")]
    [TestCase("- old", "+web-0:new")]
    public void OnDelete_ReplacesOnlyWhatIsGone(string state, string changes)
    {
        StatefulSet set = Set(2);
        set.Spec.UpdateStrategy = new StatefulSetUpdateStrategy { Type = "OnDelete" };
        Assert.That(Changes(PlanFor(set, state)), Is.EqualTo(changes));
    }

    [Test]
    public void Pod_NotReadyForLongEnough_HoldsTheNext()
    {
        StatefulSet set = Set(2);
        set.Spec.MinReadySeconds = 31 * 60;
        Plan plan = PlanFor(set, "new");
        Assert.That((Changes(plan), plan.RequeueAfter), Is.EqualTo(("", TimeSpan.FromMinutes(1))));
    }

    [Test]
    public void Replicas_BeyondAnyCluster_MakeAPlanOfBoundedSize()
    {
        StatefulSet set = Set(int.MaxValue);
        set.Spec.PodManagementPolicy = "Parallel";
        Assert.That(PlanFor(set, "-").Writes.OfType<Write.Create>().Count(), Is.EqualTo(250));
    }

    [TestCase("old new", "old 1 1")]
    [TestCase("new new:Running", "old 0 2")]
    [TestCase("new new", "new 2 2")]
    public void Revision_OfAllPodsAndReady_BecomesTheCurrent(string state, string expected)
    {
        StatefulSetStatus status = ((StatefulSet)PlanFor(Set(2), state).Writes[0].Target).Status;
        Assert.That(
            $"{status.CurrentRevision} {status.CurrentReplicas} {status.UpdatedReplicas}", Is.EqualTo(expected));
    }

    [Test]
    public void Pod_BelowThePartition_HasItsIdentityItsClaimAndTheOldTemplate()
    {
        StatefulSet set = WithClaims(Set(1), "Retain", "Retain");
        set.Spec.UpdateStrategy.RollingUpdate!.Partition = 1;
        Plan plan = PlanFor(set, "-");
        Assert.That(Changes(plan), Is.EqualTo("+data-web-0 +web-0:old"));
        PodSpec spec = ((Pod)plan.Writes[^1].Target).Spec;
        Assert.That(
            $"{spec.Hostname}.{spec.Subdomain} {spec.Containers![0].Image} "
                + $"{spec.Volumes![0].PersistentVolumeClaim!.ClaimName}",
            Is.EqualTo("web-0.webs web:0 data-web-0"));
    }

    [TestCase("Retain", "Retain", "-web-1")]
    [TestCase("Delete", "Retain", "data-web-0>web data-web-1>web -web-1")]
    [TestCase("Retain", "Delete", "data-web-1>web-1 -web-1")]
    [TestCase("Delete", "Delete", "data-web-0>web data-web-1>web-1 -web-1")]
    public void Claims_BeforeAPodGoes_GetTheOwnersOfThePolicy(string deleted, string scaled, string changes) =>
        Assert.That(
            Changes(PlanFor(WithClaims(Set(1), deleted, scaled), "new new", Claim(0, null), Claim(1, null))),
            Is.EqualTo(changes));

    [Test]
    public void Claim_ToBeRetainedAfterAll_LosesItsOwner()
    {
        StatefulSet set = WithClaims(Set(1), "Retain", "Retain");
        Assert.That(Changes(PlanFor(set, "new", Claim(0, set))), Is.EqualTo("data-web-0>"));
    }

    [Test]
    public void Claim_OfAnotherController_IsLeftAlone() => Assert.That(
        Changes(PlanFor(WithClaims(Set(0), "Delete", "Delete"), "new", Claim(0, Samples.ReplicaSet(1)))),
        Is.EqualTo("-web-0"));

    [Test]
    public void Claim_OnItsWayOut_IsNotGivenToANewPod()
    {
        StatefulSet set = WithClaims(Set(1), "Retain", "Delete");
        Assert.That(Changes(PlanFor(set, "-", Claim(0, Samples.Pod("web-0")))), Is.Empty);
        PersistentVolumeClaim ending = Claim(0, null);
        ending.Metadata.DeletionTimestamp = Samples.Now;
        Assert.That(
            PlanText.EventsOf(PlanFor(set, "-", ending)).Single(), Does.EndWith("pvc data-web-0 is being deleted"));
    }

    [Test]
    public async Task RefusedClaim_InParallel_HoldsOnlyPodsThatNeedNewClaims()
    {
        StatefulSet set = WithClaims(Set(9), "Retain", "Retain");
        set.Spec.PodManagementPolicy = "Parallel";
        Plan plan = PlanFor(set, "- new", Claim(0, null), Claim(1, null), Claim(5, null));
        Assert.That(
            await RefusingServer.RequestsOfAsync(plan, "Create data"),
            Is.EqualTo(["Update web", "Create data-web-2", "Create web-0", "Create web-5"]));
    }

    [Test]
    public async Task Pod_WhoseClaimCannotGetItsOwner_StaysAlone()
    {
        StatefulSet set = WithClaims(Set(0), "Retain", "Delete");
        set.Spec.PodManagementPolicy = "Parallel";
        Plan plan = PlanFor(set, "new new", Claim(0, null), Claim(1, null));
        Assert.That(
            await RefusingServer.RequestsOfAsync(plan, "Update data-web-1"),
            Is.EqualTo(["Update web", "Update data-web-1", "Update data-web-0", "Delete web-0"]));
    }

    private static StatefulSet Set(int replicas)
    {
        var set = new StatefulSet
        {
            Metadata = Samples.Meta("web"),
            Spec = new StatefulSetSpec
            {
                Replicas = replicas,
                ServiceName = "webs",
                Selector = Samples.Selector(),
                Template = Samples.Template(),
            },
            Status = new StatefulSetStatus { CurrentRevision = "old" },
        };
        ObjectDefaults.Apply(set);
        return set;
    }

    private static StatefulSet WithClaims(StatefulSet set, string whenDeleted, string whenScaled)
    {
        set.Spec.VolumeClaimTemplates = [new PersistentVolumeClaim { Metadata = new() { Name = "data" } }];
        set.Spec.PersistentVolumeClaimRetentionPolicy = new() { WhenDeleted = whenDeleted, WhenScaled = whenScaled };
        return set;
    }

    private static PersistentVolumeClaim Claim(int ordinal, KubernetesObject? owner) =>
        new() { Metadata = Samples.Meta($"data-web-{ordinal}", owner) };

    private static Plan PlanFor(StatefulSet set, string state, params PersistentVolumeClaim[] claims)
    {
        List<Pod> pods = [];
        foreach ((int ordinal, string text) in state.Split(' ').Index().Where(static word => word.Item != "-"))
        {
            Pod pod = RevisionSamples.Pod($"web-{ordinal}", set, text);
            Pod made = StatefulPods.Of(set, ordinal, ControllerRevisions.LabelOf(pod), set.Spec.Template);
            (pod.Metadata.Labels, pod.Spec) = (made.Metadata.Labels, made.Spec);
            pods.Add(pod);
        }

        return StatefulSetPlan.Of(
            set, RevisionSamples.History(), pods, name => Array.Find(
                claims, claim => claim.Metadata.Name == name), Samples.Now);
    }

    private static string Changes(Plan plan) =>
        string.Join(' ', RevisionSamples.WithoutStatus(plan).Writes.Select(Change));

    private static string Change(Write write) => write switch
    {
        Write.Create { Target: Pod pod } => $"+{pod.Metadata.Name}:{ControllerRevisions.LabelOf(pod)}",
        Write.Create => $"+{write.Target.Metadata.Name}",
        Write.Delete => $"-{write.Target.Metadata.Name}",
        _ => $"{write.Target.Metadata.Name}>{OwnerReferences.ControllerOf(write.Target)?.Name}",
    };
}
