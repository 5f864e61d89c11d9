using Keelson.Controllers.Jobs;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Jobs;

/// <summary>
/// Goal: each pod of a job counts exactly once. Method: pods succeed, fail and are deleted at random, and the
/// controller stops after any of its writes.
/// </summary>
public sealed class JobPropertyTests
{
    private const int StepsMax = 5_000;

    [Test]
    public void Counters_AreExact([Range(1, 100)] int seed)
    {
        var random = new Random(seed);
        var cluster = new ClusterModel();
        Job sample = JobSamples.Job(random.Next(1, 8), random.Next(1, 5));
        sample.Spec.BackoffLimit = random.Next(2) == 0 ? random.Next(4) : 1000;
        sample.Spec.CompletionMode = random.Next(2) == 0 ? "Indexed" : "NonIndexed";
        cluster.Create(sample);
        Dictionary<string, string> ended = [];
        HashSet<string> givenUp = [];
        for (int step = 0; !JobProgress.IsFinished(cluster.Find<Job>("web").Status); step++)
        {
            Assert.That(step, Is.LessThan(StepsMax), "there is no end");
            cluster.Now += TimeSpan.FromSeconds(random.Next(60));
            Job job = cluster.Find<Job>("web");
            Plan plan = JobPlan.Of(job, cluster.OwnedBy<Pod>(job), cluster.Now);
            cluster.Apply(plan with { Writes = [.. plan.Writes.Take(random.Next(plan.Writes.Count + 1))] });
            // A job that fails takes the pods that still run with it, however they end.
            givenUp.UnionWith(cluster.Find<Job>("web").Status.UncountedTerminatedPods?.Failed ?? []);
            foreach (Pod pod in cluster.All<Pod>().Where(static pod => !PodStates.HasEnded(pod)))
            {
                string phase = EndAtRandom(cluster, pod, random);
                // Those that it has let go without listing them do not count.
                ended[pod.Metadata.Uid] =
                    givenUp.Contains(pod.Metadata.Uid) ? "Failed" : JobPods.IsHeld(pod) ? phase : "";
            }
        }

        Job done = cluster.Find<Job>("web");
        bool hasSucceeded = done.Status.Conditions!.Exists(static condition => condition.Type == "Complete");
        Assert.Multiple(() =>
        {
            Assert.That(done.Status.Failed, Is.EqualTo(ended.Values.Count(static phase => phase == "Failed")));
            Assert.That(
                done.Status.Succeeded, Is.EqualTo(ended.Values.Count(static phase => phase == "Succeeded")));
            Assert.That(!hasSucceeded || done.Status.Succeeded >= done.Spec.Completions);
            Assert.That(cluster.All<Pod>().Where(PodStates.IsActive), Is.Empty);
        });
    }

    [Test]
    public void Indexes_FailAfterTheirOwnRetries([Range(1, 100)] int seed)
    {
        var random = new Random(seed);
        var cluster = new ClusterModel();
        int limit = random.Next(3);
        Job sample = JobSamples.Job(random.Next(1, 6), random.Next(1, 4));
        (sample.Spec.CompletionMode, sample.Spec.BackoffLimitPerIndex) = ("Indexed", limit);
        sample.Spec.BackoffLimit = int.MaxValue;
        cluster.Create(sample);
        Dictionary<string, (int Index, string Phase)> ended = [];
        for (int step = 0; !JobProgress.IsFinished(cluster.Find<Job>("web").Status); step++)
        {
            Assert.That(step, Is.LessThan(StepsMax), "there is no end");
            cluster.Now += TimeSpan.FromSeconds(random.Next(60));
            Job job = cluster.Find<Job>("web");
            Plan plan = JobPlan.Of(job, cluster.OwnedBy<Pod>(job), cluster.Now);
            cluster.Apply(plan with { Writes = [.. plan.Writes.Take(random.Next(plan.Writes.Count + 1))] });
            foreach (Pod pod in cluster.All<Pod>().Where(static pod => !PodStates.HasEnded(pod)))
            {
                ended[pod.Metadata.Uid] = (CompletionIndexes.Of(pod), EndAtRandom(cluster, pod, random));
            }
        }

        Job done = cluster.Find<Job>("web");
        int[] failed =
        [
            .. ended.Values.Where(static pod => pod.Phase == "Failed").GroupBy(static pod => pod.Index)
                .Where(index => index.Count() > limit).Select(static index => index.Key).Order(),
        ];
        Assert.Multiple(() =>
        {
            Assert.That(
                CompletionIndexes.Read(done.Status.FailedIndexes!, done.Spec.Completions!.Value), Is.EqualTo(failed));
            Assert.That(done.Status.Succeeded + failed.Length, Is.EqualTo(done.Spec.Completions));
            Assert.That(
                done.Status.Failed, Is.EqualTo(ended.Values.Count(static pod => pod.Phase == "Failed")));
            Assert.That(
                done.Status.Conditions!.Exists(
                    static condition => condition is { Type: "Failed", Reason: "FailedIndexes" }),
                Is.EqualTo(failed.Length > 0));
        });
    }

    /// <summary>Pods that are being deleted end in any case.</summary>
    private static string EndAtRandom(ClusterModel cluster, Pod pod, Random random)
    {
        string phase = pod.Metadata.DeletionTimestamp is not null
            ? "Failed"
            : random.Next(6) switch { 0 => "Succeeded", 1 => "Failed", _ => "Running" };
        cluster.Change(pod, value => JobSamples.End(value, phase, cluster.Now));
        return phase;
    }
}
