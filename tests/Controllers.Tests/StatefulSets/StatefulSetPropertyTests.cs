using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.StatefulSets;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.StatefulSets;

/// <summary>
/// Goal: whatever users do and wherever the controller dies, pods come and go in order, each with its claim, and the
/// set comes to rest. Method: random walks over <see cref="ClusterModel"/>; the seed is the test's argument.
/// </summary>
[Category("Long")]
public sealed class StatefulSetPropertyTests
{
    [Test]
    public void AnyState_IsLeftInOrder_AndComesToRest([Range(1, 60)] int seed)
    {
        (ClusterModel cluster, Random random, RandomWork work) = Begin(seed);
        work.Check = write =>
        {
            if (write is not Write.Create { Target: Pod made })
            {
                return;
            }

            Assert.That(Names<PersistentVolumeClaim>(cluster), Does.Contain($"data-{made.Metadata.Name}"));
            int before = cluster.All<Pod>().Count(pod => PodStates.IsReady(pod) && OrdinalOf(pod) < OrdinalOf(made));
            Assert.That(before == OrdinalOf(made) || SetIn(cluster).Spec.PodManagementPolicy == "Parallel");
        };
        for (int step = 0; step < 300; step++)
        {
            (random.Next(12) switch
            {
                0 => () => cluster.Change(SetIn(cluster), set => set.Spec.Replicas = random.Next(6)),
                1 => () => ChangeImage(cluster, $"web:{random.Next(4)}"),
                2 => work.LosePod,
                _ => (Action)work.Step,
            })();
        }

        work.Settle();
        StatefulSet set = SetIn(cluster);
        int replicas = set.Spec.Replicas!.Value;
        Assert.That(
            Names<Pod>(cluster), Is.EqualTo(Enumerable.Range(0, replicas).Select(static item => $"web-{item}")));
        Assert.That(cluster.All<Pod>().Select(ImageOf), Is.All.EqualTo(set.Spec.Template.Spec.Containers![0].Image));
        Assert.That((set.Status.ReadyReplicas, set.Status.UpdatedReplicas), Is.EqualTo((replicas, replicas)));
        Assert.That(set.Status.CurrentRevision, Is.EqualTo(set.Status.UpdateRevision));
    }

    [Test]
    public void Rollout_TakesOnePodAtATime_FromTheLast_DownToThePartition([Range(1, 30)] int seed)
    {
        (ClusterModel cluster, Random random, RandomWork work) = Begin(seed);
        work.Settle();
        int replicas = SetIn(cluster).Spec.Replicas!.Value;
        int partition = random.Next(replicas);
        List<int> ended = [];
        work.Check = write =>
        {
            ended.AddRange(write is Write.Delete { Target: Pod pod } ? [OrdinalOf(pod)] : []);
            Assert.That(cluster.All<Pod>().Count(PodStates.IsReady), Is.GreaterThanOrEqualTo(replicas - 1));
        };
        cluster.Change(SetIn(cluster), set => set.Spec.UpdateStrategy.RollingUpdate = new() { Partition = partition });
        ChangeImage(cluster, "web:2");
        work.Settle();
        Assert.That(ended, Is.EqualTo(Enumerable.Range(partition, replicas - partition).Reverse()));

        // A pod below the partition comes back as it was.
        work.Check = null;
        work.LosePod();
        work.Settle();
        Assert.That(
            cluster.All<Pod>().Select(ImageOf),
            Is.EqualTo(Enumerable.Range(0, replicas).Select(ordinal => ordinal < partition ? "web:1" : "web:2")));
    }

    private static (ClusterModel, Random, RandomWork) Begin(int seed)
    {
        (ClusterModel cluster, Random random) = (new(), new(seed));
        var first = new StatefulSet { Metadata = Samples.Meta("web") };
        (first.Spec.Selector, first.Spec.Template) = (Samples.Selector(), Samples.Template());
        (first.Spec.Replicas, first.Spec.RevisionHistoryLimit) = (random.Next(1, 6), random.Next(3));
        first.Spec.PodManagementPolicy = random.Next(2) == 0 ? "Parallel" : "OrderedReady";
        first.Spec.VolumeClaimTemplates = [new PersistentVolumeClaim { Metadata = { Name = "data" } }];
        ObjectDefaults.Apply(first);
        cluster.Create(first);
        RandomWork work = null!;
        work = new RandomWork(cluster, random, () => StatefulSetPlan.Of(
            SetIn(cluster),
            work.HistoryOf(StatefulSetPlan.OwnerOf(SetIn(cluster))),
            cluster.All<Pod>(),
            name => cluster.All<PersistentVolumeClaim>().FirstOrDefault(claim => claim.Metadata.Name == name),
            cluster.Now));
        return (cluster, random, work);
    }

    private static StatefulSet SetIn(ClusterModel cluster) => cluster.Find<StatefulSet>("web");

    private static void ChangeImage(ClusterModel cluster, string image) =>
        cluster.Change(SetIn(cluster), set => set.Spec.Template.Spec.Containers![0].Image = image);

    private static IEnumerable<string> Names<T>(ClusterModel cluster)
        where T : KubernetesObject, IDescribedKind => cluster.All<T>().Select(static item => item.Metadata.Name);

    private static string ImageOf(Pod pod) => pod.Spec.Containers![0].Image;

    private static int OrdinalOf(Pod pod) => pod.Metadata.Name[^1] - '0';
}
