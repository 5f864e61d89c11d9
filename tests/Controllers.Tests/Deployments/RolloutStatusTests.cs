using Keelson.Controllers.Deployments;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.Deployments;

/// <summary>Goal: the conditions by which kubectl rollout status decides.</summary>
public sealed class RolloutStatusTests
{
    [Test]
    public void Progress_GoesFromCreationToCompletion()
    {
        var fleet = new Fleet(Samples.Deployment(2), "");
        Assert.That(Advance(fleet), Is.EqualTo("NewReplicaSetCreated: Created new replica set \"#\""));
        fleet.Sets.Add((ReplicaSet)fleet.Plan().Writes[0].Target);
        fleet.Sets[0].Metadata.Uid = "1";
        fleet.Sets[0].Status = new ReplicaSetStatus { Replicas = 2 };
        Assert.That(Advance(fleet), Is.EqualTo("ReplicaSetUpdated: ReplicaSet \"#\" is progressing."));
        fleet.Sets[0].Status = new ReplicaSetStatus { Replicas = 2, ReadyReplicas = 2, AvailableReplicas = 2 };
        Assert.That(
            Advance(fleet), Is.EqualTo("NewReplicaSetAvailable: ReplicaSet \"#\" has successfully progressed."));
        Assert.That(fleet.Plan().Writes, Is.Empty);
        Assert.That(fleet.Plan().RequeueAfter, Is.Null);
    }

    [Test]
    public void Deadline_PassesOnce()
    {
        var fleet = new Fleet(Samples.Deployment(2), "old 0/0, new 2/1");
        Advance(fleet);
        TimeSpan pause = fleet.Plan().RequeueAfter!.Value;
        Assert.That(pause, Is.EqualTo(TimeSpan.FromSeconds(601)));
        Assert.That(
            Advance(fleet, Samples.Now + pause),
            Is.EqualTo("ProgressDeadlineExceeded: ReplicaSet \"new\" has timed out progressing."));
        Plan after = fleet.Plan(Samples.Now + (pause * 2));
        Assert.That((after.Writes.Count, after.RequeueAfter), Is.EqualTo((0, (TimeSpan?)null)));
    }

    [Test]
    public void Pause_StopsTheClock()
    {
        var fleet = new Fleet(Samples.Deployment(2), "old 2/2, new 1/0");
        fleet.Deployment.Spec.Paused = true;
        Assert.That(Advance(fleet), Is.EqualTo("DeploymentPaused: Deployment is paused"));
        Assert.That(fleet.Plan(Samples.Now.AddDays(1)).Writes, Is.Empty);
        fleet.Deployment.Spec.Paused = false;
        Assert.That(Advance(fleet, Samples.Now.AddDays(1)), Is.EqualTo("DeploymentResumed: Deployment is resumed"));
    }

    [Test]
    public void Refusal_OfTheNewReplicaSet_IsACondition()
    {
        var fleet = new Fleet(Samples.Deployment(2), "");
        Plan plan = fleet.Plan();
        Plan response = plan.WhenRefused!(new ApiException(new Status { Message = "no quota" }));
        fleet.Deployment.Status = ((Deployment)response.Writes[0].Target).Status;
        DeploymentCondition condition = fleet.Deployment.Status.Conditions![0];
        Assert.That(
            (condition.Type, condition.Status, condition.Reason),
            Is.EqualTo(("Progressing", "False", "ReplicaSetCreateError")));
        Assert.That(condition.Message, Does.Match("^Failed to create new replica set \"web-.*\": no quota$"));
    }

    [Test]
    public void Failure_OfAReplicaSet_IsPassedOn()
    {
        var fleet = new Fleet(Samples.Deployment(2), "old 0/0, new 2/0");
        fleet.Sets[1].Status.Conditions =
            [new ReplicaSetCondition { Type = "ReplicaFailure", Status = "True", Reason = "FailedCreate" }];
        Advance(fleet);
        Assert.That(
            fleet.Deployment.Status.Conditions!.Select(static condition => condition.Reason),
            Does.Contain("FailedCreate"));
        fleet.Sets[1].Status.Conditions = null;
        Advance(fleet);
        Assert.That(
            fleet.Deployment.Status.Conditions!.Select(static condition => condition.Reason),
            Does.Not.Contain("FailedCreate"));
    }

    /// <summary>Writes the status as planned.</summary>
    /// <returns>What it says about progress.</returns>
    private static string Advance(Fleet fleet, DateTimeOffset? now = null)
    {
        var next = (Deployment)fleet.Plan(now).Writes.OfType<Write.UpdateStatus>().Single().Target;
        fleet.Deployment.Status = next.Status;
        fleet.Deployment.Metadata.Annotations = next.Metadata.Annotations;
        DeploymentCondition progress = Conditions.Find(next.Status, Conditions.Progressing)!;
        return $"{progress.Reason}: {progress.Message}".Replace(
            fleet.Sets.Find(static set => set.Metadata.Name.StartsWith("web-"))?.Metadata.Name
                ?? $"web-{Templates.Hash(fleet.Deployment.Spec.Template, null)}", "#");
    }
}
