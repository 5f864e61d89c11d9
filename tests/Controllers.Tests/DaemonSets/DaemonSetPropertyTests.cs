using Keelson.Controllers.DaemonSets;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.DaemonSets;

/// <summary>
/// Goal: whatever users do and wherever the controller dies, each chosen node ends with one daemon, and a rollout keeps
/// its limits. Method: random walks over <see cref="ClusterModel"/>; the seed is the test's argument.
/// </summary>
[Category("Long")]
public sealed class DaemonSetPropertyTests
{
    private const int Nodes = 6;

    [Test]
    public void AnyState_ComesToRest([Range(1, 60)] int seed)
    {
        (ClusterModel cluster, Random random, RandomWork work) = Begin(seed);
        for (int step = 0; step < 300; step++)
        {
            Node node = cluster.Find<Node>($"n{random.Next(Nodes)}");
            (random.Next(12) switch
            {
                0 => () =>
                    cluster.Change(node, node => node.Metadata.Labels!["app"] = random.Next(3) > 0 ? "web" : "no"),
                1 => () => ChangeImage(cluster, $"web:{random.Next(4)}"),
                2 => work.LosePod,
                _ => (Action)work.Step,
            })();
        }

        work.Settle();
        DaemonSet set = SetIn(cluster);
        string[] chosen =
            [.. from node in cluster.All<Node>() where node.Metadata.Labels!["app"] == "web" select node.Metadata.Name];
        Assert.That(cluster.All<Pod>().Select(DaemonPods.NodeOf), Is.EquivalentTo(chosen));
        Assert.That(
            cluster.All<Pod>().Select(static pod => pod.Spec.Containers![0].Image),
            Is.All.EqualTo(set.Spec.Template.Spec.Containers![0].Image));
        Assert.That(
            new[] { set.Status.DesiredNumberScheduled, set.Status.UpdatedNumberScheduled, set.Status.NumberAvailable },
            Is.All.EqualTo(chosen.Length));
        Assert.That(cluster.All<ControllerRevision>().Count(), Is.InRange(1, set.Spec.RevisionHistoryLimit!.Value + 1));
    }

    [Test]
    public void Rollout_KeepsItsLimits([Range(1, 30)] int seed)
    {
        (ClusterModel cluster, _, RandomWork work) = Begin(seed);
        work.Settle();
        RollingUpdateDaemonSet limits = SetIn(cluster).Spec.UpdateStrategy.RollingUpdate!;
        work.Check = _ =>
        {
            Pod[] pods = [.. cluster.All<Pod>()];
            int served = pods.Where(PodStates.IsReady).DistinctBy(DaemonPods.NodeOf).Count();
            Assert.That(served, Is.GreaterThanOrEqualTo(Nodes - limits.MaxUnavailable!.Value.Number));
            Assert.That(pods.Count(static pod => !PodStates.IsReady(pod)), Is.LessThanOrEqualTo(
                limits.MaxUnavailable.Value.Number + limits.MaxSurge!.Value.Number));
        };
        ChangeImage(cluster, "web:2");
        work.Settle();
        Assert.That(SetIn(cluster).Status.UpdatedNumberScheduled, Is.EqualTo(Nodes));
        Assert.That(cluster.All<Pod>().Select(static pod => pod.Spec.Containers![0].Image), Is.All.EqualTo("web:2"));
    }

    private static (ClusterModel, Random, RandomWork) Begin(int seed)
    {
        (ClusterModel cluster, Random random) = (new(), new(seed));
        var first = new DaemonSet { Metadata = Samples.Meta("web") };
        (first.Spec.Selector, first.Spec.Template) = (Samples.Selector(), Samples.Template());
        (first.Spec.Template.Spec.NodeSelector, first.Spec.RevisionHistoryLimit) =
            (new() { ["app"] = "web" }, seed % 3);
        (int limit, bool surges) = (random.Next(1, 4), random.Next(2) == 0);
        first.Spec.UpdateStrategy.RollingUpdate =
            new() { MaxUnavailable = surges ? 0 : limit, MaxSurge = surges ? limit : 0 };
        ObjectDefaults.Apply(first);
        cluster.Create(first);
        for (int node = 0; node < Nodes; node++)
        {
            cluster.Create(new Node { Metadata = Samples.Meta($"n{node}") });
        }

        RandomWork work = null!;
        work = new RandomWork(cluster, random, () => DaemonSetPlan.Of(
            SetIn(cluster),
            work.HistoryOf(DaemonSetPlan.OwnerOf(SetIn(cluster))),
            ([.. cluster.All<Node>()], [.. cluster.All<Pod>()]),
            new FailureBackoff(),
            cluster.Now));
        return (cluster, random, work);
    }

    private static DaemonSet SetIn(ClusterModel cluster) => cluster.Find<DaemonSet>("web");

    private static void ChangeImage(ClusterModel cluster, string image) =>
        cluster.Change(SetIn(cluster), set => set.Spec.Template.Spec.Containers![0].Image = image);
}
