using Keelson.Controllers.Plans;
using Keelson.Controllers.ReplicaSets;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.ReplicaSets;

/// <summary>Goal: a ReplicaSet has its pods. Each row is a state and what follows from it.</summary>
public sealed class ReplicaPlanTests
{
    [TestCase(0, "", "")]
    [TestCase(3, "", "3 × create pod web-*")]
    [TestCase(3, "ready", "2 × create pod web-*")]
    [TestCase(1, "ready", "status web 1 1 1")]
    [TestCase(2, "ready Pending", "status web 2 1 1")]
    [TestCase(1, "Failed", "create pod web-*", Description = "an ended pod is replaced")]
    [TestCase(1, "ending", "create pod web-*", Description = "nobody waits for its end")]
    [TestCase(1, "ready Pending Unknown", "delete pod b; delete pod c", Description = "those that do least go first")]
    [TestCase(0, "ready", "delete pod a")]
    [TestCase(600, "", "500 × create pod web-*")]
    public void Plan_FollowsFromPods(int replicas, string pods, string expected)
    {
        ReplicaSet set = Samples.ReplicaSet(replicas);
        Assert.That(PlanText.Of(PlanFor(set, Pods(set, pods))), Is.EqualTo(expected));
    }

    [Test]
    public void ReplicationController_HasTheSameRules()
    {
        var controller = new ReplicationController
        {
            Metadata = Samples.Meta("old"),
            Spec = new ReplicationControllerSpec
            {
                Replicas = 2,
                Selector = new Dictionary<string, string> { ["app"] = "web" },
                Template = Samples.Template(),
            },
        };
        var owner = ReplicaOwner.Of(controller);
        Pod[] pods = [Samples.Pod("a", controller), Samples.Pod("b", controller)];
        Assert.That(
            PlanText.Of(ReplicaPlan.Of(owner, pods[..1], pods, Samples.Now)), Is.EqualTo("create pod old-*"));
        Assert.That(PlanText.Of(ReplicaPlan.Of(owner, pods, pods, Samples.Now)), Is.EqualTo("status old 2 2 2"));
    }

    [Test]
    public void Pods_AreAdoptedAndReleased_ByTheirLabels()
    {
        ReplicaSet set = Samples.ReplicaSet(1);
        Pod stranger = Samples.Pod("stranger", set);
        stranger.Metadata.Labels!["app"] = "other";
        Pod taken = Samples.Pod("taken", Samples.ReplicaSet(1, "other"));
        Plan plan = PlanFor(set, [Samples.Pod("orphan"), stranger, taken]);
        Assert.That(
            PlanText.Of(plan), Is.EqualTo("release stranger; confirm web; adopt orphan; status web 1 1 1"));
    }

    [Test]
    public void CreatedPod_HasTheTemplate_AndItsOwner()
    {
        ReplicaSet set = Samples.ReplicaSet(1);
        set.Spec.Template.Metadata.Annotations = new Dictionary<string, string> { ["note"] = "kept" };
        var pod = (Pod)PlanFor(set, []).Writes[0].Target;
        OwnerReference owner = pod.Metadata.OwnerReferences![0];
        Assert.Multiple(() =>
        {
            Assert.That(pod.Metadata.Labels, Is.EqualTo(set.Spec.Template.Metadata.Labels));
            Assert.That(pod.Metadata.Annotations!["note"], Is.EqualTo("kept"));
            Assert.That(pod.Spec.DeepEquals(set.Spec.Template.Spec));
            Assert.That((owner.ApiVersion, owner.Kind, owner.Name), Is.EqualTo(("apps/v1", "ReplicaSet", "web")));
            Assert.That((owner.Controller, owner.BlockOwnerDeletion), Is.EqualTo((true, true)));
        });
    }

    [Test]
    public void Pod_IsAvailable_WhenItHasBeenReadyForLongEnough()
    {
        ReplicaSet set = Samples.ReplicaSet(1);
        set.Spec.MinReadySeconds = 60;
        Pod pod = Samples.BecomeReady(Samples.Pod("a", set, "Running"), Samples.Now.AddSeconds(-20));
        Plan early = PlanFor(set, [pod]);
        Plan late = ReplicaPlan.Of(ReplicaOwner.Of(set), [pod], [pod], Samples.Now + early.RequeueAfter!.Value);
        Assert.That(early.RequeueAfter, Is.EqualTo(TimeSpan.FromSeconds(40)));
        Assert.That(PlanText.Of(early), Is.EqualTo("status web 1 1 0"));
        Assert.That(PlanText.Of(late), Is.EqualTo("status web 1 1 1"));
    }

    [Test]
    public void Refusal_BecomesACondition_UntilThePodsAreThere()
    {
        ReplicaSet set = Samples.ReplicaSet(1);
        Plan plan = PlanFor(set, []);
        Plan response = plan.WhenRefused!(new ApiException(new Status { Message = "exceeded quota" }));
        var failed = (ReplicaSet)response.Writes[0].Target;
        ReplicaSetCondition condition = failed.Status.Conditions![0];
        Assert.That(
            (condition.Type, condition.Status, condition.Reason, condition.Message),
            Is.EqualTo(("ReplicaFailure", "True", "FailedCreate", "exceeded quota")));

        Plan again = PlanFor(failed, []).WhenRefused!(new ApiException(new Status { Message = "another reason" }));
        Assert.That(again.Writes, Is.Empty, "a second refusal is no news");
        var healthy = (ReplicaSet)PlanFor(failed, [Samples.Pod("a", failed)]).Writes[0].Target;
        Assert.That(healthy.Status.Conditions, Is.Null.Or.Empty);
    }

    [Test]
    public void Events_AreThoseOfKubernetes()
    {
        ReplicaSet set = Samples.ReplicaSet(1);
        Assert.That(
            PlanText.EventsOf(PlanFor(set, [])), Is.EqualTo(new[] { "Normal SuccessfulCreate Created pod: web-*" }));
        Assert.That(
            PlanText.EventsOf(PlanFor(set, Pods(set, "ready Pending"))),
            Is.EqualTo(new[] { "Normal SuccessfulDelete Deleted pod: b" }));
    }

    [Test]
    public void EndingReplicaSet_OnlyReports()
    {
        ReplicaSet set = Samples.ReplicaSet(3);
        set.Metadata.DeletionTimestamp = Samples.Now;
        Assert.That(PlanText.Of(PlanFor(set, Pods(set, "ready"))), Is.EqualTo("status web 1 1 1"));
    }

    private static Plan PlanFor(ReplicaSet set, Pod[] pods) =>
        ReplicaPlan.Of(ReplicaOwner.Of(set), pods, pods, Samples.Now);

    private static Pod[] Pods(ReplicaSet set, string states) =>
    [
        .. states.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select((state, index) => Samples.Pod($"{(char)('a' + index)}", set, state)),
    ];
}
