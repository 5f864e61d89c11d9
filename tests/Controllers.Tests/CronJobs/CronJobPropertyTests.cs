using Keelson.Controllers.CronJobs;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.Tests.CronJobs;

/// <summary>
/// Goal: however long jobs run and wherever the controller dies or rests, a time gets one job at most, never early or
/// past its deadline, and the policy holds. Method: random walks over <see cref="ClusterModel"/>, by seed.
/// </summary>
public sealed class CronJobPropertyTests
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    [Test]
    public void Jobs_KeepScheduleAndPolicy(
        [Values("Allow", "Forbid", "Replace")] string policy, [Range(1, 20)] int seed)
    {
        (ClusterModel cluster, Random random) = (new(), new(seed));
        var first = new CronJob { Metadata = Samples.Meta("tick") };
        (first.Spec.Schedule, first.Spec.ConcurrencyPolicy) = ("*/10 * * * *", policy);
        (first.Spec.StartingDeadlineSeconds, first.Spec.SuccessfulJobsHistoryLimit) =
            (seed % 2 == 0 ? 300 : null, seed % 3);
        ObjectDefaults.Apply(first);
        cluster.Create(first);
        List<DateTimeOffset> times = [];
        var work =
            new RandomWork(cluster, random, () => PlanOf(cluster)) { Check = write => See(cluster, write, times) };
        for (int step = 0; step < 400; step++)
        {
            (random.Next(10) switch
            {
                0 or 1 => () => cluster.Now += TimeSpan.FromSeconds(random.Next(900)),
                2 => () => FinishOne(cluster),
                3 => () => cluster.Change(CronIn(cluster), cron => cron.Spec.Suspend = random.Next(4) == 0),
                _ => (Action)work.Step,
            })();
        }

        Assert.That(times, Is.Ordered.And.Unique.And.Count.GreaterThan(5));
        cluster.Change(CronIn(cluster), static cron => cron.Spec.Suspend = true);
        while (FinishOne(cluster) | cluster.Apply(PlanOf(cluster)))
        {
        }

        Assert.That(cluster.All<Job>().Count(), Is.LessThanOrEqualTo(first.Spec.SuccessfulJobsHistoryLimit));
        Assert.That(CronIn(cluster).Status.Active, Is.Null.Or.Empty);
    }

    private static void See(ClusterModel cluster, Write write, List<DateTimeOffset> times)
    {
        if (write is not Write.Create { Target: Job job })
        {
            return;
        }

        CronJob cron = CronIn(cluster);
        times.Add(ScheduledJobs.TimeOf(cron, job)!.Value);
        TimeSpan lateMax = cron.Spec.StartingDeadlineSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : Period;
        Assert.That(cluster.Now - times[^1], Is.InRange(TimeSpan.Zero, lateMax));
        Assert.That((times[^1].Ticks % Period.Ticks, cron.Spec.Suspend), Is.EqualTo((0L, false)));
        Assert.That(cron.Spec.ConcurrencyPolicy == "Allow" || cluster.All<Job>().Count(IsRunning) == 1);
    }

    private static bool IsRunning(Job job) => job.Status.Conditions is null;

    private static bool FinishOne(ClusterModel cluster)
    {
        if (cluster.All<Job>().FirstOrDefault(IsRunning) is not { } running)
        {
            return false;
        }

        cluster.Change(running, job => job.Status = new JobStatus
        {
            StartTime = job.Metadata.CreationTimestamp,
            CompletionTime = cluster.Now,
            Conditions = [new() { Type = "Complete", Status = "True" }],
        });
        return true;
    }

    private static CronJob CronIn(ClusterModel cluster) => cluster.Find<CronJob>("tick");

    private static Plan PlanOf(ClusterModel cluster)
    {
        Job[] jobs = [.. cluster.All<Job>()];
        Job? Find(string name) => Array.Find(jobs, job => job.Metadata.Name == name);
        return CronJobPlan.Of(CronIn(cluster), jobs, Find, TimeZoneInfo.Utc, cluster.Now);
    }
}
