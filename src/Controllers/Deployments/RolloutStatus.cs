using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Deployments;

/// <summary>
/// Computes a Deployment's status (kubernetes, pkg/controller/deployment/progress.go, and sync.go: calculateStatus).
/// </summary>
/// <param name="rollout">After the next step.</param>
internal sealed class RolloutStatus(Rollout rollout, Moment now)
{
    private readonly Deployment _deployment = rollout.Deployment;
    private readonly DeploymentStatus _status = Count(rollout);

    /// <summary>The rollout is over: nothing is left to do, and nothing to wait for.</summary>
    public bool IsComplete => _status.UpdatedReplicas == rollout.Replicas && _status.Replicas == rollout.Replicas
        && _status.AvailableReplicas == rollout.Replicas;

    /// <summary>Without a deadline, progress is not tracked.</summary>
    private TimeSpan? Deadline => DeadlineOf(_deployment);

    private string Subject => rollout.New is { } current
        ? $"ReplicaSet \"{current.Metadata.Name}\""
        : $"Deployment \"{_deployment.Metadata.Name}\"";

    public static string CreationFailed(string name, string reason) =>
        $"Failed to create new replica set \"{name}\": {reason}";

    /// <summary>The status when the server has refused a new ReplicaSet.</summary>
    public static DeploymentStatus OfFailure(
        Deployment deployment, string name, ApiException refusal, DateTimeOffset now)
    {
        DeploymentStatus status = deployment.Status.Clone();
        if (DeadlineOf(deployment) is not null)
        {
            string message = CreationFailed(name, refusal.Message);
            Conditions.Set(
                status, New(Conditions.Progressing, "False", Conditions.CreationFailed, message, now));
        }

        return status;
    }

    /// <summary>Progress is not evaluated while a Deployment is paused or being scaled.</summary>
    public DeploymentStatus Describe(bool checksProgress)
    {
        DescribePause();
        DescribeStart();
        DescribeAvailability();
        if (checksProgress)
        {
            DescribeProgress();
            DescribeFailures();
        }

        return _status;
    }

    /// <summary>When the deadline passes; null if nothing is awaited.</summary>
    public TimeSpan? UntilTimeout() =>
        Deadline is { } deadline && !_deployment.Spec.Paused && !IsComplete
        && Conditions.Find(_status, Conditions.Progressing) is { Reason: not Conditions.TimedOut } progress
            // Times are stored in seconds.
            ? Max(TimeSpan.Zero, deadline - now.Since(progress.LastUpdateTime ?? now.Date)) + TimeSpan.FromSeconds(1)
            : null;

    private static TimeSpan? DeadlineOf(Deployment deployment) =>
        deployment.Spec.ProgressDeadlineSeconds is { } seconds and < int.MaxValue
            ? TimeSpan.FromSeconds(seconds)
            : null;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static DeploymentStatus Count(Rollout rollout)
    {
        int available = rollout.All.Sum(static set => set.Status.AvailableReplicas);
        return new DeploymentStatus
        {
            ObservedGeneration = rollout.Deployment.Metadata.Generation,
            Replicas = rollout.All.Sum(static set => set.Status.Replicas),
            UpdatedReplicas = rollout.New?.Status.Replicas ?? 0,
            ReadyReplicas = rollout.All.Sum(static set => set.Status.ReadyReplicas),
            AvailableReplicas = available,
            UnavailableReplicas = Math.Max(0, rollout.Total - available),
            TerminatingReplicas = rollout.All.Sum(static set => set.Status.TerminatingReplicas ?? 0),
            CollisionCount = rollout.Deployment.Status.CollisionCount,
            Conditions = [.. rollout.Deployment.Status.Conditions ?? []],
        };
    }

    /// <summary>A pause restarts the deadline.</summary>
    private void DescribePause()
    {
        string? reason = Conditions.Find(_status, Conditions.Progressing)?.Reason;
        if (Deadline is null || reason == Conditions.TimedOut)
        {
            return;
        }

        if (_deployment.Spec.Paused)
        {
            Conditions.Set(_status, Progress("Unknown", Conditions.Paused, "Deployment is paused"));
        }
        else if (reason == Conditions.Paused)
        {
            Conditions.Set(_status, Progress("Unknown", Conditions.Resumed, "Deployment is resumed"));
        }
    }

    private void DescribeStart()
    {
        if (Deadline is null || rollout.New is not { } current)
        {
            return;
        }

        string name = current.Metadata.Name;
        if (current.Metadata.Uid.Length == 0)
        {
            Conditions.Set(_status, Progress("True", Conditions.Created, $"Created new replica set \"{name}\""));
        }
        else if (Conditions.Find(_status, Conditions.Progressing) is null)
        {
            Conditions.Set(_status, Progress("True", Conditions.Found, $"Found new replica set \"{name}\""));
        }
    }

    private void DescribeAvailability()
    {
        int enough = rollout.Replicas - Limits.Of(_deployment).MaxUnavailable;
        Conditions.Set(_status, _status.AvailableReplicas >= enough
            ? New(Conditions.Available, "True", "MinimumReplicasAvailable", "Deployment has minimum availability.")
            : New(Conditions.Available, "False", "MinimumReplicasUnavailable",
                "Deployment does not have minimum availability."));
    }

    private void DescribeProgress()
    {
        if (Deadline is not { } deadline)
        {
            Conditions.Remove(_status, Conditions.Progressing);
            return;
        }

        DeploymentCondition? before = Conditions.Find(_status, Conditions.Progressing);
        if (before?.Reason == Conditions.Complete && _status.Replicas == _status.UpdatedReplicas)
        {
            // Pod changes after a completed rollout do not count as progress.
            return;
        }

        if (IsComplete)
        {
            Conditions.Set(
                _status, Progress("True", Conditions.Complete, $"{Subject} has successfully progressed."));
        }
        else if (HasProgressed())
        {
            Conditions.Renew(_status, Progress("True", Conditions.Updated, $"{Subject} is progressing."));
        }
        else if (before is { Reason: not Conditions.Complete, LastUpdateTime: { } last } && now.Since(last) > deadline)
        {
            Conditions.Set(_status, Progress("False", Conditions.TimedOut, $"{Subject} has timed out progressing."));
        }
    }

    private bool HasProgressed()
    {
        DeploymentStatus before = _deployment.Status;
        return _status.UpdatedReplicas > before.UpdatedReplicas
            || _status.Replicas - _status.UpdatedReplicas < before.Replicas - before.UpdatedReplicas
            || _status.ReadyReplicas > before.ReadyReplicas
            || _status.AvailableReplicas > before.AvailableReplicas;
    }

    /// <summary>The new ReplicaSet's reason tells more than that of an old one.</summary>
    private void DescribeFailures()
    {
        ReplicaSetCondition? failure = rollout.All.Reverse()
            .Select(static set => set.Status.Conditions?.Find(
                static condition => condition.Type == Conditions.ReplicaFailure))
            .FirstOrDefault(static condition => condition is not null);
        if (failure is null)
        {
            Conditions.Remove(_status, Conditions.ReplicaFailure);
            return;
        }

        DeploymentCondition condition =
            New(Conditions.ReplicaFailure, failure.Status, failure.Reason, failure.Message);
        condition.LastUpdateTime = failure.LastTransitionTime;
        condition.LastTransitionTime = failure.LastTransitionTime;
        Conditions.Set(_status, condition);
    }

    private DeploymentCondition Progress(string status, string reason, string message) =>
        New(Conditions.Progressing, status, reason, message);

    private DeploymentCondition New(string type, string status, string reason, string message) =>
        New(type, status, reason, message, now);

    private static DeploymentCondition New(
        string type, string status, string reason, string message, DateTimeOffset now) => new()
        {
            Type = type,
            Status = status,
            Reason = reason,
            Message = message,
            LastUpdateTime = now,
            LastTransitionTime = now,
        };
}
