using Keelson.Controllers.Deployments;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.ReplicaSets;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Deployments;

/// <summary>
/// Goal: whatever users do and in whatever order controllers and nodes work, a rollout stays within its limits, and
/// ends. Method: random walks over <see cref="ClusterModel"/>; the seed is the test's argument.
/// </summary>
[Category("Long")]
public sealed class RolloutPropertyTests
{
    private const int StepsMax = 20_000;

    [Test]
    public void Rollouts_KeepTheirLimits([Range(1, 60)] int seed)
    {
        var random = new Random(seed);
        ClusterModel cluster = Begin(random);
        Settle(cluster, random);
        Deployment deployment = cluster.Find<Deployment>("web");
        int replicas = deployment.Spec.Replicas!.Value;
        var limits = Limits.Of(deployment);
        for (int rollout = 0; rollout < 3; rollout++)
        {
            cluster.Change(cluster.Find<Deployment>("web"), value =>
                value.Spec.Template.Spec.Containers![0].Image = $"web:{random.Next(4)}");
            Settle(cluster, random, () =>
            {
                Pod[] pods = [.. cluster.All<Pod>().Where(PodStates.IsActive)];
                Assert.That(pods, Has.Length.LessThanOrEqualTo(replicas + limits.MaxSurge));
                Assert.That(
                    pods.Count(PodStates.IsReady), Is.GreaterThanOrEqualTo(replicas - limits.MaxUnavailable));
            });
        }
    }

    [Test]
    public void AnyState_ComesToRest([Range(1, 100)] int seed)
    {
        var random = new Random(seed);
        ClusterModel cluster = Begin(random);
        for (int step = 0; step < 100; step++)
        {
            Disturb(cluster, random);
            for (int work = random.Next(10); work > 0; work--)
            {
                Work(cluster, random);
            }
        }

        cluster.Change(cluster.Find<Deployment>("web"), static value => value.Spec.Paused = false);
        Settle(cluster, random);
        Deployment deployment = cluster.Find<Deployment>("web");
        Assert.Multiple(() =>
        {
            Assert.That(deployment.Status.UpdatedReplicas, Is.EqualTo(deployment.Spec.Replicas));
            Assert.That(deployment.Status.Replicas, Is.EqualTo(deployment.Spec.Replicas));
            Assert.That(deployment.Status.AvailableReplicas, Is.EqualTo(deployment.Spec.Replicas));
            Assert.That(
                cluster.All<Pod>().Where(PodStates.IsActive).Select(static pod => pod.Spec.Containers![0].Image),
                Is.All.EqualTo(deployment.Spec.Template.Spec.Containers![0].Image));
        });
    }

    private static ClusterModel Begin(Random random)
    {
        var cluster = new ClusterModel();
        Deployment deployment = Samples.Deployment(random.Next(1, 15), "RollingUpdate");
        deployment.Spec.Strategy.RollingUpdate!.MaxSurge = $"{random.Next(0, 101)}%";
        deployment.Spec.Strategy.RollingUpdate.MaxUnavailable = $"{random.Next(0, 101)}%";
        deployment.Spec.RevisionHistoryLimit = random.Next(3);
        cluster.Create(deployment);
        return cluster;
    }

    private static void Disturb(ClusterModel cluster, Random random)
    {
        Deployment deployment = cluster.Find<Deployment>("web");
        Pod[] pods = [.. cluster.All<Pod>()];
        switch (random.Next(6))
        {
            case 0:
                cluster.Change(deployment, value => value.Spec.Replicas = random.Next(15));
                break;
            case 1:
                cluster.Change(deployment, value =>
                    value.Spec.Template.Spec.Containers![0].Image = $"web:{random.Next(4)}");
                break;
            case 2:
                cluster.Change(deployment, static value => value.Spec.Paused = !value.Spec.Paused);
                break;
            case 3:
                cluster.Change(deployment, value =>
                    value.Spec.Strategy.Type = random.Next(2) == 0 ? "Recreate" : "RollingUpdate");
                break;
            case 4 when pods.Length > 0:
                cluster.Delete(pods[random.Next(pods.Length)]);
                break;
            case 5 when pods.Length > 0:
                cluster.Change(pods[random.Next(pods.Length)], static pod => pod.Status.Phase = "Failed");
                break;
        }
    }

    /// <summary>Lets everybody work until nobody has anything to do.</summary>
    private static void Settle(ClusterModel cluster, Random random, Action? check = null)
    {
        int idle = 0;
        for (int step = 0; idle < 200; step++)
        {
            Assert.That(step, Is.LessThan(StepsMax), "there is no end");
            idle = Work(cluster, random) ? 0 : idle + 1;
            check?.Invoke();
        }

        Assert.That(PlanText.Of(PlanFor(cluster, cluster.Find<Deployment>("web"))), Is.Empty);
    }

    /// <summary>One step of a controller or of a node.</summary>
    private static bool Work(ClusterModel cluster, Random random)
    {
        cluster.Now += TimeSpan.FromMilliseconds(random.Next(100));
        ReplicaSet[] sets = [.. cluster.All<ReplicaSet>()];
        Pod[] starting =
            [.. cluster.All<Pod>().Where(static pod => PodStates.IsActive(pod) && !PodStates.IsReady(pod))];
        switch (random.Next(3))
        {
            case 0:
                return cluster.Apply(PlanFor(cluster, cluster.Find<Deployment>("web")));
            case 1 when sets.Length > 0:
                ReplicaSet set = sets[random.Next(sets.Length)];
                Pod[] pods = [.. cluster.OwnedBy<Pod>(set)];
                return cluster.Apply(ReplicaPlan.Of(ReplicaOwner.Of(set), pods, pods, cluster.Now));
            case 2 when starting.Length > 0:
                cluster.Change(starting[random.Next(starting.Length)], pod => Samples.BecomeReady(pod, cluster.Now));
                return true;
            default:
                return false;
        }
    }

    private static Plan PlanFor(ClusterModel cluster, Deployment deployment) => DeploymentPlan.Of(
        deployment,
        cluster.OwnedBy<ReplicaSet>(deployment),
        cluster.All<Pod>(),
        name => cluster.All<ReplicaSet>().Any(set => set.Metadata.Name == name),
        cluster.Now);
}
