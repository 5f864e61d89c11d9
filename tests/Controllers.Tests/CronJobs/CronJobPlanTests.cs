using Keelson.Controllers.CronJobs;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.Tests.CronJobs;

/// <summary>
/// Goal: each time gets one job at most, as the policies allow. The CronJob is due every ten minutes.
/// </summary>
public sealed class CronJobPlanTests
{
    private ClusterModel _cluster = null!;

    [SetUp]
    public void Begin() => _cluster = new ClusterModel();

    [TestCase(9, null, "")]
    [TestCase(10, null, "SuccessfulCreate")]
    [TestCase(35, null, "SuccessfulCreate")]
    [TestCase(1010, null, "TooManyMissedTimes SuccessfulCreate")]
    [TestCase(1012, 180, "SuccessfulCreate")]
    [TestCase(14, 180, "")]
    public void Job_IsStartedForTheLastTime_WithinTheDeadline(int minute, int? deadline, string events)
    {
        Create(spec => spec.StartingDeadlineSeconds = deadline);
        Assert.That(Settle(minute), Is.EqualTo(events));
        Assert.That(Minutes(), Is.EqualTo(events.Length == 0 ? "" : $"{minute / 10 * 10}"));
        Assert.That(Cron().Status.Active?.Count ?? 0, Is.EqualTo(events.Length == 0 ? 0 : 1));
    }

    [TestCase("Allow", "SuccessfulCreate", "10 20")]
    [TestCase("Forbid", "JobAlreadyActive", "10")]
    [TestCase("Replace", "SuccessfulDelete SuccessfulCreate", "20")]
    public void Job_StillRunning_MeetsThePolicy(string policy, string events, string minutes)
    {
        Create(spec => spec.ConcurrencyPolicy = policy);
        Settle(10);
        Assert.That((Settle(20), Minutes()), Is.EqualTo((events, minutes)));
    }

    [TestCase("Complete", "30 40 50")]
    [TestCase("Failed", "50")]
    public void Jobs_ThatFinished_StayUpToTheLimit(string end, string minutes)
    {
        Create(static _ => { });
        for (int minute = 10; minute <= 50; minute += 10)
        {
            Settle(minute);
            _cluster.Change(_cluster.All<Job>().Last(), job => job.Status = new JobStatus
            {
                StartTime = _cluster.Now,
                CompletionTime = _cluster.Now,
                Conditions = [new JobCondition { Type = end, Status = "True" }],
            });
            Assert.That(Settle(minute + 1), Does.StartWith("SawCompletedJob"));
        }

        Assert.That(Minutes(), Is.EqualTo(minutes));
        Assert.That(Cron().Status.LastSuccessfulTime, Is.EqualTo(end == "Failed" ? null : Samples.Now.AddMinutes(50)));
    }

    [Test]
    public void Job_Deleted_IsNotStartedAgain()
    {
        Create(static _ => { });
        Settle(10);
        _cluster.Delete(_cluster.All<Job>().Single());
        Assert.That((Settle(11), Minutes()), Is.EqualTo(("MissingJob", "")));
    }

    [Test]
    public void Job_MadeJustBeforeACrash_StillForbidsTheNext()
    {
        Create(static spec => spec.ConcurrencyPolicy = "Forbid");
        _cluster.Create(PlanAt(10).Writes[0].Target);
        Assert.That((Settle(20), Minutes()), Is.EqualTo(("JobAlreadyActive", "10")));
    }

    [TestCase("*/10 * * * *", null, true, "")]
    [TestCase("0 0 30 2 *", null, false, "InvalidSchedule")]
    [TestCase("often", null, false, "UnparseableSchedule")]
    [TestCase("*/10 * * * *", "Nowhere/Land", false, "UnknownTimeZone")]
    public void CronJob_ThatCannotRun_RestsAndSaysWhy(string schedule, string? zone, bool suspend, string events)
    {
        Create(spec => (spec.Schedule, spec.TimeZone, spec.Suspend) = (schedule, zone, suspend));
        Assert.That(Settle(10), Is.EqualTo(events));
        Assert.That(PlanAt(10).RequeueAfter, Is.Null);
    }

    [TestCase(8, 120.1)]
    [TestCase(1, 300)]
    public void Plan_IsMadeAgain_AtTheNextTimeOrAfterFiveMinutes(int minute, double seconds)
    {
        Create(static _ => { });
        Assert.That(PlanAt(minute).RequeueAfter?.TotalSeconds, Is.EqualTo(seconds).Within(0.001));
    }

    private void Create(Action<CronJobSpec> change)
    {
        var cron =
            new CronJob { Metadata = Samples.Meta("tick"), Spec = new CronJobSpec { Schedule = "*/10 * * * *" } };
        ObjectDefaults.Apply(cron);
        change(cron.Spec);
        _cluster.Create(cron);
    }

    private CronJob Cron() => _cluster.Find<CronJob>("tick");

    private Plan PlanAt(int minute)
    {
        _cluster.Now = Samples.Now.AddMinutes(minute);
        Job[] jobs = [.. _cluster.All<Job>()];
        return CronJobPlan.Of(
            Cron(), jobs, name => Array.Find(jobs, job => job.Metadata.Name == name), TimeZoneInfo.Utc, _cluster.Now);
    }

    /// <returns>The reasons of the events.</returns>
    private string Settle(int minute)
    {
        List<Plan> plans = [PlanAt(minute)];
        while (_cluster.Apply(plans[^1]))
        {
            Assert.That(plans, Has.Count.LessThan(4));
            plans.Add(PlanAt(minute));
        }

        return string.Join(
            ' ', plans.SelectMany(PlanText.EventsOf).Select(static line => line.Split(' ')[1]).Distinct());
    }

    private string Minutes() => string.Join(
        ' ', _cluster.All<Job>().Select(job => (ScheduledJobs.TimeOf(Cron(), job) - Samples.Now)?.TotalMinutes));
}
