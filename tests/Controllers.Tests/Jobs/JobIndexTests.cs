using Keelson.Controllers.Jobs;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.Tests.Jobs;

/// <summary>
/// Goal: with <c>backoffLimitPerIndex</c>, each index of a job fails for itself. Each row is a state and what follows.
/// </summary>
public sealed class JobIndexTests
{
    // Four indexes, three pods at a time, one retry each. A minute later, nothing has to wait any more.
    [TestCase("", "", "0/0 1/0 2/0", "")]
    [TestCase("0:Failed 1:Running 2:Running", "", "0/1", "", Description = "the replacement knows how many failed")]
    [TestCase("0:Failed/1 1:Running 2:Running", "", "3/0", "0", Description = "an index that has failed is over")]
    [TestCase("0:Failed 0:Running/1 1:Running 2:Running", "", "", "")]
    [TestCase("0:Running 1:Running", "2", "3/0", "2", Description = "the status remembers")]
    [TestCase("0:ending 1:Running 2:Running", "", "0/1", "", Description = "a deleted pod counts as failed")]
    public void Indexes_HaveRetriesOfTheirOwn(string pods, string before, string created, string failed)
    {
        Job job = JobWithRetries(1);
        job.Status.FailedIndexes = before;
        Plan plan = PlanLater(job, pods);
        Assert.That(string.Join(' ', CreatedBy(plan)), Is.EqualTo(created));
        Assert.That(JobSamples.StatusIn(plan).FailedIndexes, Is.EqualTo(failed));
    }

    [Test]
    public void FailedPod_StaysUntilItsReplacementExists()
    {
        Job job = JobWithRetries(1);
        Assert.That(CountAndRelease(job, "0:Failed 1:Running 2:Running"), Is.Empty);
        Assert.That(job.Status.UncountedTerminatedPods!.Failed, Is.Empty);
        const string Replaced = "0:Failed 0:Running/1 1:Running 2:Running";
        Assert.That(CountAndRelease(job, Replaced), Is.Empty, "the status has to list it first");
        Assert.That(job.Status.UncountedTerminatedPods!.Failed, Is.EqualTo(new[] { "uid-of-a" }));
        Assert.That(CountAndRelease(job, Replaced), Is.EqualTo(new[] { "a" }));
    }

    [Test]
    public void EachIndex_WaitsForItself()
    {
        Job job = JobWithRetries(5);
        Plan plan = JobPlan.Of(job, JobSamples.IndexPods(job, "0:Failed/2 1:Failed"), Samples.Now);
        Assert.That(CreatedBy(plan), Is.EqualTo(new[] { "2/0" }));
        Assert.That(plan.RequeueAfter, Is.EqualTo(TimeSpan.FromSeconds(10)));
        Plan later = JobPlan.Of(
            job, JobSamples.IndexPods(job, "0:Failed/2 1:Failed 2:Running"), Samples.Now.AddSeconds(10));
        Assert.That(CreatedBy(later), Is.EqualTo(new[] { "1/1" }));
        Assert.That(later.RequeueAfter, Is.EqualTo(TimeSpan.FromSeconds(30)));
    }

    [TestCase("0:Failed/1 1:Failed/1 2:Running", null, "", null)]
    [TestCase("0:Failed/1 1:Failed/1 2:Running", 1, "c", "MaxFailedIndexesExceeded")]
    [TestCase("0:Failed/1 1:Succeeded 2:Succeeded 3:Running", null, "", null)]
    [TestCase("0:Failed/1 1:Succeeded 2:Succeeded 3:Succeeded", null, "", "FailedIndexes")]
    public void FailedIndexes_EndTheJob(string pods, int? most, string deleted, string? reason)
    {
        Job job = JobWithRetries(1);
        job.Spec.MaxFailedIndexes = most;
        Plan plan = PlanLater(job, pods);
        Assert.That(JobSamples.StatusIn(plan).Conditions?[0].Reason, Is.EqualTo(reason));
        Assert.That(
            string.Join(' ', plan.Writes.OfType<Write.Delete>().Select(static write => write.Target.Metadata.Name)),
            Is.EqualTo(deleted));
    }

    [Test]
    public void PodsThatAFailedJobEnds_CountAsFailed_ButNotTheirIndexes()
    {
        Job job = JobWithRetries(0);
        job.Spec.MaxFailedIndexes = 0;
        CountAndRelease(job, "0:Failed 1:Running");
        Assert.That(job.Status.UncountedTerminatedPods!.Failed, Is.EqualTo(["uid-of-a", "uid-of-b"]));
        Assert.That(CountAndRelease(job, "0:Failed 1:ending"), Is.EqualTo(["a", "b"]));
        Assert.That(job.Status.FailedIndexes, Is.EqualTo("0"));
    }

    [Test]
    public void PodsThatASuccessfulJobEnds_AreLetGoUncounted()
    {
        Job job = JobWithRetries(0);
        job.Spec.SuccessPolicy = new SuccessPolicy { Rules = [new SuccessPolicyRule { SucceededCount = 1 }] };
        Assert.That(CountAndRelease(job, "0:Succeeded 1:Running"), Is.EqualTo(["b"]));
        Assert.That(job.Status.UncountedTerminatedPods!.Failed, Is.Empty);
    }

    [TestCase("FailIndex", 1, "0", "")]
    [TestCase("Ignore", 1, "", "0/0+1")]
    [TestCase("Count", 1, "", "0/1")]
    public void FailurePolicy_DecidesForTheIndex(string action, int limit, string failed, string created)
    {
        Job job = JobWithRetries(limit);
        job.Spec.Completions = 1;
        job.Spec.PodReplacementPolicy = "Failed";
        job.Spec.PodFailurePolicy = new PodFailurePolicy
        {
            Rules =
            [
                new PodFailurePolicyRule
                {
                    Action = action,
                    OnExitCodes = new PodFailurePolicyOnExitCodesRequirement { Operator = "In", Values = [1] },
                },
            ],
        };
        Plan plan = PlanLater(job, "0:Failed");
        Assert.That(JobSamples.StatusIn(plan).FailedIndexes, Is.EqualTo(failed));
        Assert.That(string.Join(' ', CreatedBy(plan)), Is.EqualTo(created));
    }

    private static Job JobWithRetries(int limit)
    {
        Job job = JobSamples.Job(4, 3);
        (job.Spec.CompletionMode, job.Spec.BackoffLimitPerIndex) = ("Indexed", limit);
        job.Spec.BackoffLimit = int.MaxValue;
        return job;
    }

    private static Plan PlanLater(Job job, string pods) =>
        JobPlan.Of(job, JobSamples.IndexPods(job, pods), Samples.Now.AddMinutes(1));

    /// <returns>The names of the released pods.</returns>
    private static IEnumerable<string> CountAndRelease(Job job, string pods)
    {
        Plan plan = PlanLater(job, pods);
        if (plan.Writes.Any(static write => write is Write.UpdateStatus))
        {
            job.Status = JobSamples.StatusIn(plan);
        }

        return [.. plan.Writes.OfType<Write.Patch>().Select(static write => write.Target.Metadata.Name)];
    }

    /// <summary>Index, failures, and ignored failures if there are any.</summary>
    private static IEnumerable<string> CreatedBy(Plan plan) =>
        from write in plan.Writes.OfType<Write.Create>()
        let notes = write.Target.Metadata.Annotations!
        let ignored = notes.GetValueOrDefault(IndexFailures.IgnoredAnnotation)
        select $"{notes[CompletionIndexes.Annotation]}/{notes[IndexFailures.Annotation]}"
            + (ignored is null ? "" : $"+{ignored}");
}
