using Keelson.Controllers.Disruptions;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.AutoscalingV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.Controllers.Tests.Disruptions;

/// <summary>Goal: a budget allows as many evictions as there are healthy pods to spare, and none in doubt.</summary>
public sealed class BudgetPlanTests
{
    private static readonly Deployment Web = Samples.Deployment(5);
    private static readonly ReplicaSet Old = Samples.ReplicaSet(3, "old", Web);
    private static readonly ReplicaSet New = Samples.ReplicaSet(3, "new", Web);
    private static readonly ReplicaSet Alone = Samples.ReplicaSet(2, "alone");
    private static readonly KubernetesObject[] Cached = [Web, Old, New, Alone];

    // Expected, desired, healthy and allowed. The deployment wants five pods, whatever its sets want.
    [TestCase("'minAvailable':2", "ready ready ready", "3 2 3 1")]
    [TestCase("'minAvailable':2", "ready ready Running ending Pending", "5 2 2 0")]
    [TestCase("'minAvailable':4", "ready", "1 4 1 0")]
    [TestCase("'minAvailable':'50%'", "ready ready ready ready", "5 3 4 1")]
    [TestCase("'maxUnavailable':1", "ready ready ready ready", "5 4 4 0")]
    [TestCase("'maxUnavailable':'30%'", "ready ready ready ready ready", "5 3 5 2")]
    [TestCase("'maxUnavailable':9", "ready ready", "5 0 2 2")]
    [TestCase("'maxUnavailable':1", "", "0 0 0 0")]
    [TestCase("'minAvailable':null", "ready", "0 0 1 0")]
    public void Status_CountsThePods(string spec, string states, string counts)
    {
        IEnumerable<Pod> pods = states.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select((state, index) => Samples.Pod($"p{index}", index % 2 == 0 ? Old : New, state));
        Pod other = Samples.Pod("other", Alone);
        other.Metadata.Labels = null;
        Assert.That(Counts(PlanOf(Budget(spec), [other, .. pods])), Is.EqualTo(counts));
    }

    [Test]
    public void PodsWithoutOwner_AddNothing_AndAreReported()
    {
        Plan plan = PlanOf(Budget("'maxUnavailable':1"), Samples.Pod("a", Alone), Samples.Pod("b"));
        Assert.That(Counts(plan), Is.EqualTo("2 1 2 1"));
        Assert.That(PlanText.EventsOf(plan).Single(), Does.StartWith("Warning UnmanagedPods"));
    }

    [TestCase("uid-of-late", "False InsufficientPods ", 6)]
    [TestCase("another", "False SyncFailed found no controllers for pod \"b\"", 0)]
    public void OwnerThatIsNotCached_IsAskedFor(string uid, string condition, int expected)
    {
        Plan plan = PlanOf(
            Budget("'maxUnavailable':1"), Samples.Pod("a", Alone), Samples.Pod("b", Samples.ReplicaSet(4, "late")));
        var question = (ServerQuery.ScaleOf)plan.Query!;
        Assert.That((question.Kind.Plural, question.Key.Name), Is.EqualTo(("replicasets", "late")));
        var scale = new Scale { Metadata = new ObjectMeta { Uid = uid }, Spec = new ScaleSpec { Replicas = 4 } };
        PodDisruptionBudgetStatus status = Written(question.Then(scale)).Status;
        Assert.That((ConditionOf(status), status.ExpectedPods), Is.EqualTo((condition, expected)));
    }

    [Test]
    public void OwnerWithoutScale_AllowsNothing()
    {
        PodDisruptionBudget budget = Budget("'maxUnavailable':1");
        budget.Status.DisruptionsAllowed = 1;
        Pod pod = Samples.Pod("a", new DaemonSet { Metadata = Samples.Meta("logs") });
        budget = Written(PlanOf(budget, pod));
        Assert.That(
            (ConditionOf(budget.Status), budget.Status.DisruptionsAllowed),
            Is.EqualTo(("False SyncFailed daemonsets.apps does not implement the scale subresource", 0)));
        Assert.That(PlanOf(budget, pod).Writes, Is.Empty);
    }

    [TestCase("ready", 30, true, 1, true)]
    [TestCase("ready", 121, true, 2, false)]
    [TestCase("ending", 30, true, 1, false)]
    [TestCase("missing", 30, true, 1, false)]
    [TestCase("missing", 30, false, 1, true)]
    [TestCase("missing", 121, false, 1, false)]
    public void EvictedPod_DoesNotCount_UntilItGoesOrTimeIsUp(
        string state, int secondsAgo, bool hasSeenEvictions, int healthy, bool staysListed)
    {
        PodDisruptionBudget budget = Budget("'minAvailable':1");
        budget.Status.DisruptedPods = new() { ["a"] = Samples.Now.AddSeconds(-secondsAgo) };
        Pod[] pods = state == "missing" ? [Samples.Pod("b")] : [Samples.Pod("b"), Samples.Pod("a", null, state)];
        Plan plan = BudgetPlan.Of(budget, pods, hasSeenEvictions, Owners(), Samples.Now);
        PodDisruptionBudgetStatus status = Written(plan).Status;
        Assert.Multiple(() =>
        {
            Assert.That((status.CurrentHealthy, status.DisruptedPods is not null), Is.EqualTo((healthy, staysListed)));
            Assert.That(plan.RequeueAfter, Is.EqualTo(staysListed ? TimeSpan.FromSeconds(90) : null));
            Assert.That(plan.Events.Count(static report => report.Reason == "NotDeleted"), Is.EqualTo(healthy - 1));
        });
    }

    [Test]
    public void FromAnyState_OneWriteIsEnough([Range(1, 100)] int seed)
    {
        var random = new Random(seed);
        string[] states = ["ready", "ready", "ending", "Pending", "Failed"];
        KubernetesObject?[] owners = [Old, New, Alone, null];
        Pod[] pods =
        [
            .. Enumerable.Range(0, random.Next(7))
                .Select(index => Samples.Pod($"p{index}", owners[random.Next(4)], states[random.Next(5)])),
        ];
        string amount = random.Next(2) == 0 ? $"{random.Next(6)}" : $"'{random.Next(101)}%'";
        PodDisruptionBudget budget = Budget($"'{(random.Next(2) == 0 ? "minAvailable" : "maxUnavailable")}':{amount}");
        budget.Status.DisruptionsAllowed = random.Next(9);
        budget.Status.DisruptedPods = new() { [$"p{random.Next(7)}"] = Samples.Now.AddSeconds(-random.Next(200)) };
        budget = Written(PlanOf(budget, pods));
        Assert.That(PlanOf(budget, pods).Writes, Is.Empty);
        Assert.That(budget.Status.DisruptionsAllowed, Is.InRange(0, pods.Count(PodStates.IsReady)));
    }

    [TestCase("ready", "PreemptionByScheduler", 121, "False")]
    [TestCase("ready", "PreemptionByScheduler", 100, null)]
    [TestCase("ready", "TerminationByKubelet", 121, null)]
    [TestCase("ending", "EvictionByEvictionAPI", 121, null)]
    [TestCase("Failed", "EvictionByEvictionAPI", 121, null)]
    public void PodThatWasSpared_LosesItsMark(string state, string reason, int secondsAgo, string? written)
    {
        Pod pod = Samples.Pod("a", null, state);
        DateTimeOffset since = Samples.Now.AddSeconds(-secondsAgo);
        pod.Status.Conditions =
            [new() { Type = "DisruptionTarget", Status = "True", Reason = reason, LastTransitionTime = since }];
        Plan plan = StaleDisruptionPlan.Of(pod, Samples.Now);
        Assert.That(((Pod?)plan.Writes.SingleOrDefault()?.Target)?.Status.Conditions![0].Status, Is.EqualTo(written));
        Assert.That(plan.RequeueAfter, Is.EqualTo(secondsAgo == 100 ? TimeSpan.FromSeconds(20) : null));
    }

    private static PodDisruptionBudget Budget(string spec) =>
        Samples.Read<PodDisruptionBudget>("b", "'spec':{'selector':{'matchLabels':{'app':'web'}}," + spec + "}");

    private static OwnerScales Owners() => new(
        static (kind, name) => Array.Find(Cached, item => item.Kind == kind && item.Metadata.Name == name),
        Scheme.Kinds);

    private static Plan PlanOf(PodDisruptionBudget budget, params Pod[] pods) =>
        BudgetPlan.Of(budget, pods, hasSeenEvictions: true, Owners(), Samples.Now);

    private static PodDisruptionBudget Written(Plan plan) => (PodDisruptionBudget)plan.Writes.Single().Target;

    private static string ConditionOf(PodDisruptionBudgetStatus status) =>
        status.Conditions!.Select(static condition => $"{condition.Status} {condition.Reason} {condition.Message}")
            .Single();

    private static string Counts(Plan plan)
    {
        PodDisruptionBudgetStatus status = Written(plan).Status;
        return $"{status.ExpectedPods} {status.DesiredHealthy} {status.CurrentHealthy} {status.DisruptionsAllowed}";
    }
}
