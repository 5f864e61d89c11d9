using Keelson.Controllers.DaemonSets;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.DaemonSets;

/// <summary>
/// Goal: every selected node has one pod, and an update keeps its limits. A state has a word for each of the nodes a,
/// b, c: its pods, which are called a0, a1, or a dash.
/// </summary>
public sealed class DaemonSetPlanTests
{
    [TestCase("- new -", "+a +c")]
    [TestCase("new,new new", "-a1")]
    [TestCase("new:Failed new:Succeeded", "-a0 -b0")]
    [TestCase("new:ending new", "")]
    [TestCase("old old old", "-a0")]
    [TestCase("old - old", "+b")]
    [TestCase("old:ending old old", "")]
    [TestCase("new:Running old old", "")]
    [TestCase("new old old", "-b0")]
    [TestCase("old old:Running old:Running", "-b0 -c0")]
    public void Pods_ByDefault_AreReplacedOneByOne(string state, string changes) =>
        Assert.That(Changes(PlanFor(Set(), state)), Is.EqualTo(changes));

    [TestCase("old old old", "+a")]
    [TestCase("old,new:Running old old", "")]
    [TestCase("old,new old old", "-a0")]
    [TestCase("old:ending,new old old", "+b")]
    [TestCase("old,new:Running old:Running old", "+b")]
    [TestCase("old:Running,new:Running old", "-a0")]
    public void Pods_WithSurge_GoWhenTheirSuccessorsAreAvailable(string state, string changes)
    {
        DaemonSet set = Set();
        set.Spec.UpdateStrategy.RollingUpdate = new RollingUpdateDaemonSet { MaxSurge = 1, MaxUnavailable = 0 };
        Assert.That(Changes(PlanFor(set, state)), Is.EqualTo(changes));
    }

    [TestCase("RollingUpdate", "-a0 -b0")]
    [TestCase("OnDelete", "")]
    public void Percentage_IsRoundedUp_UnlessUsersDeleteThePods(string type, string changes)
    {
        DaemonSet set = Set();
        set.Spec.UpdateStrategy.Type = type;
        set.Spec.UpdateStrategy.RollingUpdate!.MaxUnavailable = "34%";
        Assert.That(Changes(PlanFor(set, "old old old")), Is.EqualTo(changes));
    }

    [TestCase("mine", "NoSchedule", "- new", "")]
    [TestCase("mine", "NoExecute", "- new", "-b0")]
    [TestCase("mine", "PreferNoSchedule", "- new", "+a")]
    [TestCase("node.kubernetes.io/unschedulable", "NoSchedule", "- new", "+a")]
    [TestCase("node.kubernetes.io/unreachable", "NoExecute", "- new", "+a")]
    [TestCase("node.kubernetes.io/network-unavailable", "NoSchedule", "- new", "")]
    public void Taint_OfAllNodes_Decides(string key, string effect, string state, string changes) =>
        Assert.That(Changes(PlanFor(Set(), state, new Taint { Key = key, Effect = effect })), Is.EqualTo(changes));

    [TestCase("", "NoSchedule", false)]
    [TestCase("", "NoExecute", true)]
    [TestCase("NoSchedule", "", true)]
    [TestCase("NoExecute", "NoSchedule", true)]
    [TestCase("", "PreferNoSchedule", false)]
    public void ChangedTaint_WakesTheSet_IfAPodMayComeOrGo(string before, string after, bool wakes)
    {
        static Node With(string effect) =>
            new() { Metadata = { Name = "a" }, Spec = { Taints = [new() { Key = "other", Effect = effect }] } };
        Assert.That(DaemonNode.IsAffected(Set(), With(before), With(after)), Is.EqualTo(wakes));
    }

    [Test]
    public void Pods_OfOneSecond_AreOrderedByTheirTemplates()
    {
        (Pod first, Pod second) = (Samples.Pod("z"), Samples.Pod("a"));
        first.Metadata.Labels!["pod-template-generation"] = "9";
        second.Metadata.Labels!["pod-template-generation"] = "10";
        DaemonNode node = DaemonNode.AllOf(Set(), [new Node { Metadata = { Name = "node-1" } }], [second, first])[0];
        Assert.That(node.Pods[0], Is.SameAs(first));
    }

    [Test]
    public void Nodes_NoLongerSelected_LoseTheirPods()
    {
        DaemonSet set = Set();
        set.Spec.Template.Spec.NodeSelector = new Dictionary<string, string> { ["name"] = "b" };
        Plan plan = PlanFor(set, "new - -");
        Assert.That(Changes(plan), Is.EqualTo("-a0 +b"));
        Assert.That(StatusOf(plan), Is.EqualTo("1 wanted, 0 there, 1 astray, 0 updated, 0 ready, 0 available"));
    }

    [Test]
    public void Pod_NotReadyForLongEnough_IsLookedAtAgainThen()
    {
        DaemonSet set = Set();
        set.Spec.MinReadySeconds = 31 * 60;
        Plan plan = PlanFor(set, "new new:Running -");
        Assert.That(StatusOf(plan), Is.EqualTo("3 wanted, 2 there, 0 astray, 2 updated, 1 ready, 0 available"));
        Assert.That(plan.RequeueAfter, Is.EqualTo(TimeSpan.FromMinutes(1)));
    }

    [TestCase("new", 0, true)]
    [TestCase("new", 1, false)]
    [TestCase("old:ending", 0, false)]
    public void OldRevision_BeyondTheLimitAndUnused_Goes(string state, int limit, bool goes)
    {
        DaemonSet set = Set();
        set.Spec.RevisionHistoryLimit = limit;
        Assert.That(Changes(PlanFor(set, state)), Is.EqualTo(goes ? "-old" : ""));
    }

    [Test]
    public void FailedPods_OnOneNode_AreReplacedEverMoreSlowly()
    {
        var backoff = new FailureBackoff();
        IEnumerable<int> seconds = Enumerable.Range(0, 20)
            .Where(second => backoff.Take("a", Samples.Now.AddSeconds(second)) == TimeSpan.Zero);
        Assert.That(string.Join(' ', seconds), Is.EqualTo("0 1 3 7 15"));
        Assert.That(backoff.Take("b", Samples.Now.AddSeconds(20)), Is.EqualTo(TimeSpan.Zero));
    }

    private static DaemonSet Set()
    {
        var set = new DaemonSet
        {
            Metadata = Samples.Meta("web"),
            Spec = new DaemonSetSpec { Selector = Samples.Selector(), Template = Samples.Template() },
        };
        ObjectDefaults.Apply(set);
        return set;
    }

    private static Plan PlanFor(DaemonSet set, string state, Taint? taint = null)
    {
        List<Node> nodes = [];
        List<Pod> pods = [];
        foreach (string word in state.Split(' '))
        {
            string name = $"{(char)('a' + nodes.Count)}";
            nodes.Add(
                new Node { Metadata = Samples.Meta(name), Spec = new() { Taints = taint is null ? [] : [taint] } });
            nodes[^1].Metadata.Labels!["name"] = name;
            foreach ((int index, string text) in word.Split(',').Where(static text => text != "-").Index())
            {
                pods.Add(RevisionSamples.Pod($"{name}{index}", set, text));
                pods[^1].Spec.NodeName = name;
            }
        }

        return DaemonSetPlan.Of(set, RevisionSamples.History(), (nodes, pods), new FailureBackoff(), Samples.Now);
    }

    private static string Changes(Plan plan) => string.Join(
        ' ',
        RevisionSamples.WithoutStatus(plan).Writes.Select(static write =>
            write is Write.Create { Target: Pod pod }
                ? $"+{DaemonPods.NodeOf(pod)}"
                : $"-{write.Target.Metadata.Name}"));

    private static string StatusOf(Plan plan)
    {
        DaemonSetStatus status = ((DaemonSet)plan.Writes.OfType<Write.UpdateStatus>().Single().Target).Status;
        return $"{status.DesiredNumberScheduled} wanted, {status.CurrentNumberScheduled} there, "
            + $"{status.NumberMisscheduled} astray, {status.UpdatedNumberScheduled} updated, "
            + $"{status.NumberReady} ready, {status.NumberAvailable} available";
    }
}
