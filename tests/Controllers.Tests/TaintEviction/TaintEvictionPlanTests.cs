using Keelson.Controllers.Plans;
using Keelson.Controllers.TaintEviction;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.TaintEviction;

/// <summary>Goal: pods leave a tainted node when their toleration ends.</summary>
public sealed class TaintEvictionPlanTests
{
    // The taint was first seen 100 seconds ago.
    [TestCase("", 0, Description = "no toleration")]
    [TestCase("down", null, Description = "for ever")]
    [TestCase("down 300", 200)]
    [TestCase("down 60", 0)]
    [TestCase("down 300, * 150", 200, Description = "the first that fits counts")]
    [TestCase("other", 0)]
    public void Pod_StaysAsLongAsItTolerates(string tolerations, int? secondsLeft)
    {
        Pod pod = Samples.Pod("a");
        pod.Spec.Tolerations =
        [
            .. tolerations.Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(static text => text.Split(' '))
                .Select(static parts => new Toleration
                {
                    Key = parts[0] == "*" ? "" : parts[0],
                    Operator = "Exists",
                    TolerationSeconds = parts.Length > 1 ? long.Parse(parts[1]) : null,
                }),
        ];
        Plan plan = PlanLater("NoExecute", [pod]);
        Assert.That(plan.Writes.OfType<Write.Delete>().Any(), Is.EqualTo(secondsLeft == 0));
        Assert.That(plan.RequeueAfter, Is.EqualTo(secondsLeft > 0 ? TimeSpan.FromSeconds(secondsLeft.Value) : null));
    }

    [Test]
    public void Eviction_TellsWhy()
    {
        Plan plan = PlanLater("NoExecute", [Samples.Pod("a")]);
        Assert.That(((Write.Patch)plan.Writes[0]).Json, Does.Contain("DeletionByTaintManager"));
        Assert.That(PlanText.EventsOf(plan), Is.EqualTo(new[]
        {
            "Normal TaintManagerEviction Marking for deletion Pod default/a",
        }));
    }

    [Test]
    public async Task ProtectedPod_HoldsUpNoOther() => Assert.That(
        await RefusingServer.RequestsOfAsync(PlanLater("NoExecute", [Samples.Pod("a"), Samples.Pod("b")]), "Delete a"),
        Is.EqualTo(["Patch a", "Delete a", "Patch b", "Delete b"]));

    [Test]
    public void OtherEffects_EndNoPods() =>
        Assert.That(PlanLater("NoSchedule", [Samples.Pod("a")]).Writes, Is.Empty);

    [Test]
    public void Countdown_BeginsWhenThePodIsSeen_AndIsCancelledWithTheTaint()
    {
        Pod pod = Samples.Pod("a");
        pod.Spec.Tolerations = [new Toleration { Operator = "Exists", TolerationSeconds = 60 }];
        var (first, running) = TaintEvictionPlan.Of(Tainted("NoExecute"), [pod], [], Samples.Now);
        Assert.That(first.RequeueAfter, Is.EqualTo(TimeSpan.FromSeconds(60)), "however old the taint is");
        Plan next = TaintEvictionPlan.Of(Tainted("NoSchedule"), [pod], running, Samples.Now.AddSeconds(59)).Plan;
        Assert.That(
            PlanText.EventsOf(next), Is.EqualTo(["Normal TaintManagerEviction Cancelling deletion of Pod default/a"]));
    }

    [Test]
    public void PodWithAnEndlessToleration_KeepsNoOthers()
    {
        Pod endless = Samples.Pod("a");
        endless.Spec.Tolerations = [new Toleration { Operator = "Exists", TolerationSeconds = long.MaxValue }];
        Plan plan = PlanLater("NoExecute", [endless, Samples.Pod("b")]);
        Assert.That(
            plan.Writes.OfType<Write.Delete>().Select(static write => write.Target.Metadata.Name),
            Is.EqualTo(new[] { "b" }));
    }

    private static Plan PlanLater(string effect, Pod[] pods) => TaintEvictionPlan.Of(
        Tainted(effect),
        pods,
        TaintEvictionPlan.Of(Tainted(effect), pods, [], Samples.Now.AddSeconds(-100)).Countdowns,
        Samples.Now).Plan;

    private static Node Tainted(string effect)
    {
        var node = new Node { Metadata = Samples.Meta("node-1") };
        node.Spec.Taints = [new Taint { Key = "down", Effect = effect, TimeAdded = Samples.Now.AddSeconds(-100) }];
        return node;
    }
}
