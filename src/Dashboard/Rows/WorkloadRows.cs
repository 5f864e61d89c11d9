using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Dashboard.Rows;

/// <summary>Says how a workload is doing, by the rules of <c>kubectl rollout status</c>.</summary>
internal static class WorkloadRows
{
    public static ObjectRow Of(Deployment value)
    {
        DeploymentStatus status = value.Status;
        var counts = new RolloutCounts(
            value.Spec.Replicas ?? 1, status.ReadyReplicas, status.UpdatedReplicas, status.Replicas);
        DeploymentCondition? failure = status.Conditions?.Find(static condition =>
            condition is { Type: "ReplicaFailure", Status: "True" } or { Type: "Progressing", Status: "False" });
        bool isRolling = status.ObservedGeneration < value.Metadata.Generation
            || status.Conditions?.Exists(static condition =>
                condition is { Type: "Progressing", Reason: not "NewReplicaSetAvailable" }) == true;
        Verdict state =
            failure is not null ? new(Health.Bad, failure.Reason, failure.Message, failure.LastTransitionTime)
            : value.Spec.Paused && counts.Ready >= counts.Desired ? new(Health.Idle, "Paused")
            : Judge(counts, isRolling || counts.Updated < counts.Total);
        return Count(Of(value, state, value.Spec.Template), counts, value.Spec.MinReadySeconds);
    }

    public static ObjectRow Of(StatefulSet value)
    {
        StatefulSetStatus status = value.Status;
        var counts = new RolloutCounts(
            value.Spec.Replicas ?? 1, status.ReadyReplicas, status.UpdatedReplicas, status.Replicas);
        int kept = value.Spec.UpdateStrategy.RollingUpdate?.Partition ?? 0;
        bool isRolling = value.Spec.UpdateStrategy.Type != "OnDelete" && status.UpdateRevision != status.CurrentRevision
            && (kept == 0 || counts.Updated < counts.Desired - kept);
        return Count(Of(value, Judge(counts, isRolling), value.Spec.Template), counts, value.Spec.MinReadySeconds);
    }

    /// <summary>
    /// A Deployment speaks for its ReplicaSets. Their templates are left out, or an old one would make a Service with
    /// an outdated selector look scaled to zero.
    /// </summary>
    public static ObjectRow Of(ReplicaSet value)
    {
        ReplicaSetStatus status = value.Status;
        var counts = new RolloutCounts(
            value.Spec.Replicas ?? 1, status.ReadyReplicas, status.Replicas, status.Replicas);
        Verdict state = Judge(counts, isRolling: false);
        bool hasDeployment =
            value.Metadata.OwnerReferences?.Exists(static owner => owner is { Controller: true, Kind: "Deployment" })
            == true;
        ObjectRow row = hasDeployment ? ObjectRow.Of(value, state) : Of(value, state, value.Spec.Template);
        return Count(row, counts, value.Spec.MinReadySeconds);
    }

    public static ObjectRow Of(ReplicationController value)
    {
        ReplicationControllerStatus status = value.Status;
        var counts = new RolloutCounts(
            value.Spec.Replicas ?? 1, status.ReadyReplicas, status.Replicas, status.Replicas);
        ObjectRow row = Of(value, Judge(counts, isRolling: false), value.Spec.Template ?? new());
        return Count(row, counts, value.Spec.MinReadySeconds);
    }

    public static ObjectRow Of(DaemonSet value)
    {
        DaemonSetStatus status = value.Status;
        var counts = new RolloutCounts(
            status.DesiredNumberScheduled,
            status.NumberReady,
            status.UpdatedNumberScheduled,
            status.CurrentNumberScheduled);
        bool isRolling = value.Spec.UpdateStrategy.Type != "OnDelete" && counts.Updated < counts.Desired;
        ObjectRow row = Of(value, Judge(counts, isRolling), value.Spec.Template);
        // Only its controller says how many pods it should have.
        return status.ObservedGeneration < value.Metadata.Generation
            ? row with
            {
                State = new(Health.Busy, "Rolling out"),
                Replicas = counts,
                Shortfall = "Its controller has not acted on its last change.",
            }
            : Count(row, counts, value.Spec.MinReadySeconds);
    }

    public static ObjectRow Of(Job value)
    {
        JobStatus status = value.Status;
        int parallelism = value.Spec.Parallelism ?? 1;
        // Without a number of completions, no pod is added after the first success.
        int wanted = value.Spec.Completions is { } all ? Math.Min(parallelism, all - status.Succeeded)
            : status.Succeeded > 0 ? status.Active
            : parallelism;
        string? shortfall = DescribeShortfall(wanted, status.Active, status.Ready ?? status.Active);
        Verdict state = status.Conditions?.Find(
            static condition => condition is { Type: "Complete" or "Failed", Status: "True" }) switch
        {
            { Type: "Failed" } end =>
                new(Health.Bad, end.Reason.Length > 0 ? end.Reason : "Failed", end.Message, end.LastTransitionTime),
            not null => new(Health.Idle, "Complete"),
            _ when value.Spec.Suspend == true || parallelism == 0 => new(Health.Idle, "Suspended"),
            _ when shortfall is not null => new(Health.Busy, "Waiting for pods"),
            _ => status.Active > 0 ? new(Health.Good, "Running") : new(Health.Busy, "Finishing"),
        };
        return Of(value, state, value.Spec.Template) with
        {
            Shortfall = state.Health == Health.Busy ? shortfall : null,
        };
    }

    public static ObjectRow Of(CronJob value) => Of(
        value,
        value.Spec.Suspend == true ? new(Health.Idle, "Suspended") : new(Health.Good, "Scheduled", value.Spec.Schedule),
        value.Spec.JobTemplate.Spec.Template) with
    {
        LastRun = value.Status.LastScheduleTime,
    };

    private static ObjectRow Count(ObjectRow row, RolloutCounts counts, int minReadySeconds) => row with
    {
        Replicas = counts,
        Shortfall = DescribeShortfall(counts.Desired, counts.Total, counts.Ready),
        Pause = TimeSpan.FromSeconds(minReadySeconds),
    };

    private static string? DescribeShortfall(int wanted, int existing, int ready) =>
        existing < wanted ? $"It has {existing} of the {wanted} pods that it should have."
        : ready < wanted ? $"Only {ready} of its {wanted} pods are ready."
        : null;

    private static Verdict Judge(RolloutCounts counts, bool isRolling) =>
        counts is { Desired: 0, Total: 0 } ? new(Health.Idle, "No replicas")
        : isRolling ? new(Health.Busy, "Rolling out")
        : counts.Total != counts.Desired ? new(Health.Busy, "Scaling")
        // The pods say why, and whether it is a problem yet.
        : counts.Ready < counts.Desired ? new(Health.Busy, "Waiting for pods")
        : new(Health.Good, "Available");

    private static ObjectRow Of(KubernetesObject value, Verdict state, PodTemplateSpec template) =>
        ObjectRow.Of(value, state) with
        {
            IsWorkload = true,
            Labels = template.Metadata.Labels,
            Containers =
                [.. (template.Spec.Containers ?? []).Select(
                    static container => new ContainerRow(container.Name, container.Image))],
        };
}
