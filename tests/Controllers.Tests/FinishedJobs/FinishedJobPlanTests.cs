using Keelson.Controllers.FinishedJobs;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.Jobs;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.Tests.FinishedJobs;

/// <summary>Goal: a finished job goes when its time has come.</summary>
public sealed class FinishedJobPlanTests
{
    // The job ended 100 seconds ago.
    [TestCase("Complete", 300, 200)]
    [TestCase("Failed", 100, 0)]
    [TestCase("Complete", 0, 0)]
    [TestCase("Complete", null, null)]
    [TestCase("Suspended", 0, null)]
    public void Job_GoesAfterItsTime(string condition, int? seconds, int? secondsLeft)
    {
        Job job = JobSamples.Job(1, 1);
        job.Spec.TtlSecondsAfterFinished = seconds;
        job.Status.Conditions =
            [new JobCondition { Type = condition, Status = "True", LastTransitionTime = Samples.Now.AddSeconds(-100) }];
        Plan plan = FinishedJobPlan.Of(job, Samples.Now);
        Assert.That(PlanText.Of(plan), Is.EqualTo(secondsLeft == 0 ? "delete job web" : ""));
        Assert.That(plan.RequeueAfter, Is.EqualTo(secondsLeft > 0 ? TimeSpan.FromSeconds(secondsLeft.Value) : null));
    }
}
