using Keelson.Controllers.Jobs;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Jobs;

/// <summary>Goal: a job runs the pods that it still needs. Each row is a state and what follows for the pods.</summary>
public sealed class JobPlanTests
{
    [TestCase(3, 2, "", "2 × create pod web-*")]
    [TestCase(3, 2, "Running", "create pod web-*")]
    [TestCase(3, 2, "Running Running", "")]
    [TestCase(3, 2, "Succeeded Succeeded", "create pod web-*")]
    [TestCase(3, 2, "Succeeded Succeeded Running Running", "delete pod d")]
    [TestCase(3, 2, "Succeeded Succeeded Succeeded", "")]
    [TestCase(0, 2, "", "2 × create pod web-*", Description = "without a number of completions")]
    [TestCase(0, 2, "Succeeded Running", "", Description = "the last ones may finish")]
    public void Pods_FollowFromCompletions(int completions, int parallelism, string pods, string expected)
    {
        Job job = JobSamples.Job(completions == 0 ? null : completions, parallelism);
        Assert.That(JobSamples.Changes(JobPlan.Of(job, JobSamples.Pods(job, pods), Samples.Now)), Is.EqualTo(expected));
    }

    [Test]
    public void AdoptedPod_Counts()
    {
        Job job = JobSamples.Job(1, 1);
        Pod orphan = JobSamples.Pods(job, "Succeeded")[0];
        orphan.Metadata.OwnerReferences = null;
        orphan.Metadata.Finalizers = null;
        Plan plan = JobPlan.Of(job, [orphan], Samples.Now);
        Assert.That(JobSamples.Changes(plan), Is.Empty);
        Assert.That(JobSamples.StatusIn(plan).UncountedTerminatedPods!.Succeeded, Is.EqualTo([orphan.Metadata.Uid]));
        Assert.That(plan.Writes.OfType<Write.Patch>().First().Json, Does.Contain(JobPods.Finalizer));
    }

    [Test]
    public void FailedPods_AreReplacedLaterAndLater()
    {
        Job job = JobSamples.Job(1, 1);
        foreach ((int failures, int seconds) in ((int, int)[])[(1, 10), (2, 20), (3, 40)])
        {
            Pod[] pods = JobSamples.Pods(job, string.Join(' ', Enumerable.Repeat("Failed", failures)));
            Plan plan = JobPlan.Of(job, pods, Samples.Now);
            Assert.That((JobSamples.Changes(plan), plan.RequeueAfter), Is.EqualTo(("", TimeSpan.FromSeconds(seconds))));
            Plan later = JobPlan.Of(job, pods, Samples.Now + plan.RequeueAfter!.Value);
            Assert.That(JobSamples.Changes(later), Is.EqualTo("create pod web-*"));
        }
    }

    [Test]
    public async Task CountedPod_WhoseSuccessorIsRefused_IsReleased()
    {
        Job job = JobSamples.Job(3, 2);
        Pod[] pods = JobSamples.Pods(job, "Succeeded");
        job.Status = JobSamples.StatusIn(JobPlan.Of(job, pods, Samples.Now));
        Assert.That(
            await RefusingServer.RequestsOfAsync(JobPlan.Of(job, pods, Samples.Now), "Create"),
            Is.EqualTo(["Create web-", "Patch a"]));
    }

    [Test]
    public void EndlessDeadline_LetsTheJobRun()
    {
        Job job = JobSamples.Job(1, 1);
        job.Spec.ActiveDeadlineSeconds = long.MaxValue;
        job.Status.StartTime = Samples.Now;
        Assert.That(JobSamples.Changes(JobPlan.Of(job, [], Samples.Now)), Is.EqualTo("create pod web-*"));
    }

    [Test]
    public void TooManyFailures_EndTheJob()
    {
        Job job = JobSamples.Job(2, 2);
        job.Spec.BackoffLimit = 1;
        Plan plan = JobPlan.Of(job, JobSamples.Pods(job, "Failed Failed Running"), Samples.Now);
        Assert.That(JobSamples.Changes(plan), Is.EqualTo("delete pod c"));
        JobCondition condition = JobSamples.StatusIn(plan).Conditions!.Single();
        Assert.That(
            (condition.Type, condition.Reason, condition.Message),
            Is.EqualTo(("FailureTarget", "BackoffLimitExceeded", "Job has reached the specified backoff limit")));
    }

    [Test]
    public void Deadline_EndsTheJob()
    {
        Job job = JobSamples.Job(1, 1);
        job.Spec.ActiveDeadlineSeconds = 30;
        job.Status.StartTime = Samples.Now.AddSeconds(-10);
        Pod[] pods = JobSamples.Pods(job, "Running");
        Assert.That(JobPlan.Of(job, pods, Samples.Now).RequeueAfter, Is.EqualTo(TimeSpan.FromSeconds(20)));
        Plan late = JobPlan.Of(job, pods, Samples.Now.AddSeconds(20));
        Assert.That(JobSamples.Changes(late), Is.EqualTo("delete pod a"));
        Assert.That(JobSamples.StatusIn(late).Conditions![0].Reason, Is.EqualTo("DeadlineExceeded"));
    }

    [TestCase(4, 4)]
    [TestCase(40, 10)]
    public void Deadline_DuringABackoff_IsNotMissed(int deadline, int seconds)
    {
        Job job = JobSamples.Job(1, 1);
        job.Spec.ActiveDeadlineSeconds = deadline;
        job.Status.StartTime = Samples.Now;
        Plan plan = JobPlan.Of(job, JobSamples.Pods(job, "Failed"), Samples.Now);
        Assert.That(plan.RequeueAfter, Is.EqualTo(TimeSpan.FromSeconds(seconds)));
    }

    [Test]
    public void SuspendedJob_HasNoPods_AndStartsAgain()
    {
        Job job = JobSamples.Job(2, 2);
        (job.Spec.Suspend, job.Status.StartTime) = (true, Samples.Now);
        Plan asking = JobPlan.Of(job, JobSamples.Pods(job, "Running"), Samples.Now);
        Plan plan = ((ServerQuery.Features)asking.Query!).Then(FeatureSet.Newest);
        Plan refused = asking.WhenRefused!(new ApiException(new() { Code = 403 }));
        Assert.That(new[] { plan, refused }.Select(JobSamples.Changes), Is.All.EqualTo("delete pod a"));
        Assert.That(
            plan.Writes.TakeWhile(static write => write is not Write.Delete).OfType<Write.Patch>().Single().Json,
            Does.Contain(JobPods.Finalizer), "nobody has to count a pod that has not failed");
        job.Status = JobSamples.StatusIn(plan);
        Assert.That(job.Status.StartTime, Is.Null);
        job.Spec.Suspend = false;
        Plan resumed = JobPlan.Of(job, [], Samples.Now.AddHours(1));
        Assert.That(JobSamples.StatusIn(resumed).StartTime, Is.EqualTo(Samples.Now.AddHours(1)));
        Assert.That(
            PlanText.EventsOf(plan).Concat(PlanText.EventsOf(resumed)),
            Is.SupersetOf(new[] { "Normal Suspended Job suspended", "Normal Resumed Job resumed" }));
    }

    [Test]
    public void SuspendedJob_ThatKeptItsStartTime_ResumesAfterItsDeadline()
    {
        Job job = JobSamples.Job(1, 1);
        (job.Spec.ActiveDeadlineSeconds, job.Status.StartTime) = (60, Samples.Now);
        job.Status.Conditions = [new() { Type = "Suspended", Status = "True" }];
        Plan plan = JobPlan.Of(job, [], Samples.Now.AddHours(1));
        Assert.That(JobSamples.Changes(plan), Is.EqualTo("create pod web-*"));

        job.Status = JobSamples.StatusIn(plan);
        Assert.That(JobPlan.Of(job, [], Samples.Now.AddHours(1)).RequeueAfter, Is.EqualTo(TimeSpan.FromSeconds(60)));
    }

    [Test]
    public void SuspendedJob_WhoseLastPodSucceeded_FinishesWithAStartTime()
    {
        Job job = JobSamples.Job(1, 1);
        (job.Spec.Suspend, job.Status.StartTime, job.Status.Succeeded) = (true, null, 1);
        JobStatus status = JobSamples.StatusIn(JobPlan.Of(job, [], Samples.Now));
        Assert.That(new[] { status.StartTime, status.CompletionTime }, Is.All.EqualTo(Samples.Now));
    }

    [Test]
    public void IndexedJob_GivesEachIndexToOnePod()
    {
        Job job = JobSamples.Job(5, 3);
        job.Spec.CompletionMode = "Indexed";
        job.Status.CompletedIndexes = "1";
        job.Status.Succeeded = 1;
        Pod running = JobSamples.Pods(job, "Running")[0];
        running.Metadata.Annotations = new Dictionary<string, string> { [CompletionIndexes.Annotation] = "0" };
        Plan plan = JobPlan.Of(job, [running], Samples.Now);
        Pod[] created = [.. plan.Writes.OfType<Write.Create>().Select(static write => (Pod)write.Target)];
        Assert.That(created.Select(CompletionIndexes.Of), Is.EqualTo(new[] { 2, 3 }));
        Assert.That(created[0].Spec.Hostname, Is.EqualTo("web-2"));
        Assert.That(created[0].Spec.Containers![0].Env![0].Name, Is.EqualTo("JOB_COMPLETION_INDEX"));
    }

    [TestCase("FailJob", "FailureTarget", 0)]
    [TestCase("Ignore", null, 0)]
    [TestCase("Count", null, 1)]
    public void FailurePolicy_Decides(string action, string? condition, int uncounted)
    {
        Job job = JobSamples.Job(1, 1);
        job.Spec.PodFailurePolicy = new PodFailurePolicy
        {
            Rules =
            [
                new PodFailurePolicyRule
                {
                    Action = action,
                    OnExitCodes = new PodFailurePolicyOnExitCodesRequirement { Operator = "In", Values = [42] },
                },
            ],
        };
        Pod pod = JobSamples.Pods(job, "Failed")[0];
        pod.Status.ContainerStatuses![0].State.Terminated!.ExitCode = 42;
        JobStatus status = JobSamples.StatusIn(JobPlan.Of(job, [pod], Samples.Now));
        Assert.That(status.Conditions?.FirstOrDefault()?.Type, Is.EqualTo(condition));
        Assert.That(status.UncountedTerminatedPods!.Failed, Has.Count.EqualTo(condition is null ? uncounted : 1));
    }

    [TestCase("0", null, "0", true)]
    [TestCase("0-2", 2, "0,2", true)]
    [TestCase("0-2", null, "0,2", false)]
    [TestCase(null, 2, "1,4", true)]
    [TestCase(null, 3, "1,4", false)]
    public void SuccessPolicy_MayBeContentWithLess(string? indexes, int? count, string completed, bool isEnough)
    {
        Job job = JobSamples.Job(5, 3);
        job.Spec.CompletionMode = "Indexed";
        job.Spec.SuccessPolicy = new SuccessPolicy
        {
            Rules = [new SuccessPolicyRule { SucceededIndexes = indexes, SucceededCount = count }],
        };
        job.Status.CompletedIndexes = completed;
        Pod running = JobSamples.Pods(job, "Running")[0];
        running.Metadata.Annotations = new Dictionary<string, string> { [CompletionIndexes.Annotation] = "3" };
        Plan plan = JobPlan.Of(job, [running], Samples.Now);
        Assert.That(JobSamples.StatusIn(plan).Conditions?[0].Reason, Is.EqualTo(isEnough ? "SuccessPolicy" : null));
        Assert.That(plan.Writes.OfType<Write.Delete>().Any(), Is.EqualTo(isEnough));
    }

    [TestCase("", "")]
    [TestCase("0", "0")]
    [TestCase("0,1", "0,1")]
    [TestCase("0-2,4,6,7", "0-2,4,6,7")]
    public void Indexes_AreWrittenAsTheyWereRead(string text, string expected) =>
        Assert.That(CompletionIndexes.Write(CompletionIndexes.Read(text, 100)), Is.EqualTo(expected));
}
