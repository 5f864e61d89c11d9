using Keelson.Objects.CoreV1;

namespace Keelson.Dashboard.Rows;

/// <summary>Says how a pod is doing, and why.</summary>
internal static class PodRows
{
    /// <summary>Enough to pull a large image, or to stop after the grace period.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static ObjectRow Of(Pod pod)
    {
        List<ContainerStatus> statuses =
            [.. pod.Status.InitContainerStatuses ?? [], .. pod.Status.ContainerStatuses ?? []];
        List<Container> containers = [.. pod.Spec.Containers ?? [], .. pod.Spec.InitContainers ?? []];
        ContainerStatus? failing = statuses.Find(IsFailing);
        ObjectRow row = ObjectRow.Of(pod, Judge(pod, failing));
        return row with
        {
            Owner = FindDeployment(pod, row.Owner) ?? row.Owner,
            Containers = [.. containers.Select(static container => new ContainerRow(container.Name, container.Image))],
            Labels = pod.Metadata.Labels,
            Pod = new PodDetails(
                pod.Spec.NodeName,
                (int)Math.Min(statuses.Sum(static status => (long)status.RestartCount), int.MaxValue),
                failing?.Name ?? containers.FirstOrDefault()?.Name ?? "",
                [.. SourcesOf(pod, containers).Distinct()])
            {
                HasCrashed = failing is { State.Terminated: not null } or { State.Waiting.Reason: "CrashLoopBackOff" },
                Claims = [.. (pod.Spec.Volumes ?? []).Select(volume => ClaimOf(pod, volume)).OfType<string>()],
            },
        };
    }

    private static bool IsFailing(ContainerStatus status) =>
        status.State is { Waiting.Reason: not ("" or "ContainerCreating" or "PodInitializing") }
            or { Terminated.ExitCode: not 0 };

    private static Verdict Judge(Pod pod, ContainerStatus? failing)
    {
        PodCondition? Find(string type) => pod.Status.Conditions?.Find(condition => condition.Type == type);
        PodCondition? ready = Find("Ready");
        DateTimeOffset? since = ready?.LastTransitionTime ?? pod.Metadata.CreationTimestamp;
        return pod switch
        {
            { Metadata.DeletionTimestamp: { } end } =>
                new(Health.Busy, "Terminating", "Its node has not confirmed its end, or a finalizer holds it.", end)
                {
                    OverdueAt = end + Patience,
                },
            { Status.Phase: "Succeeded" } => new(Health.Idle, "Completed"),
            // Its owner replaces it, and has a verdict of its own.
            { Status.Phase: "Failed" } => Explain(pod, failing) with
            {
                Health = pod.Metadata.OwnerReferences is { Count: > 0 } ? Health.Idle : Health.Bad,
                Since = since,
            },
            _ when failing is not null => Explain(failing) with { Since = since },
            _ when Find("PodScheduled") is { Status: "False" } unscheduled => new(
                unscheduled.Reason == "SchedulingGated" ? Health.Idle : Health.Bad,
                unscheduled.Reason,
                unscheduled.Message,
                unscheduled.LastTransitionTime),
            _ when ready?.Status == "True" => new(Health.Good, "Running", Since: since),
            _ => Await(pod, ready) with { Since = since, OverdueAt = since + Patience },
        };
    }

    private static Verdict Await(Pod pod, PodCondition? ready) => pod switch
    {
        { Spec.NodeName: "" } => new(Health.Busy, "Pending", "No scheduler has placed it."),
        { Status.Phase: "Running" } => new(Health.Busy, "NotReady", ready?.Message),
        _ => new(Health.Busy, "Starting", "Its containers have not started."),
    };

    private static Verdict Explain(Pod pod, ContainerStatus? failing) => failing is null || pod.Status.Reason.Length > 0
        ? new(Health.Bad, pod.Status.Reason.Length > 0 ? pod.Status.Reason : "Failed", pod.Status.Message)
        : Explain(failing);

    /// <summary>
    /// A failing container alternates between an attempt and a back-off. Both get one status, so that the page is
    /// still.
    /// </summary>
    private static Verdict Explain(ContainerStatus status)
    {
        ContainerStateWaiting? waiting = status.State.Waiting;
        ContainerStateTerminated? end = status.State.Terminated ?? status.LastState.Terminated;
        if (waiting?.Reason is "ErrImagePull" or "ImagePullBackOff")
        {
            return new(Health.Bad, "ImagePullBackOff", waiting.Message.Split("ErrImagePull: ", 2)[^1]);
        }

        if (end is null || waiting is { Reason: not "CrashLoopBackOff" })
        {
            return new(Health.Bad, waiting?.Reason ?? "Error", waiting?.Message);
        }

        string how =
            end.Reason == "OOMKilled" ? "was killed for using too much memory" : $"exited with code {end.ExitCode}";
        return new(
            Health.Bad,
            waiting is not null || status.RestartCount > 0 ? "CrashLoopBackOff" : "Error",
            $"The container {status.Name} {how}. {end.Message}".TrimEnd());
    }

    /// <summary>A Deployment names its ReplicaSets after itself and the hash, so a pod tells its Deployment.</summary>
    private static string? FindDeployment(Pod pod, string? owner) =>
        pod.Metadata.Labels?.GetValueOrDefault("pod-template-hash") is { } hash
        && owner?.Split('/') is ["ReplicaSet", var space, var name]
        && name.EndsWith($"-{hash}", StringComparison.Ordinal)
            ? ObjectRow.IdOf("Deployment", space, name[..^(hash.Length + 1)])
            : null;

    private static string? ClaimOf(Pod pod, Volume volume) =>
        volume.Ephemeral is null ? volume.PersistentVolumeClaim?.ClaimName : $"{pod.Metadata.Name}-{volume.Name}";

    private static IEnumerable<string> SourcesOf(Pod pod, List<Container> containers)
    {
        List<Volume> volumes = pod.Spec.Volumes ?? [];
        IEnumerable<(string? Map, string? Secret)> names =
        [
            .. volumes.Select(static volume => (volume.ConfigMap?.Name, volume.Secret?.SecretName)),
            .. volumes.SelectMany(static volume => volume.Projected?.Sources ?? [])
                .Select(static source => (source.ConfigMap?.Name, source.Secret?.Name)),
            .. containers.SelectMany(static container => container.EnvFrom ?? [])
                .Select(static source => (source.ConfigMapRef?.Name, source.SecretRef?.Name)),
            .. containers.SelectMany(static container => container.Env ?? [])
                .Select(static variable =>
                    (variable.ValueFrom?.ConfigMapKeyRef?.Name, variable.ValueFrom?.SecretKeyRef?.Name)),
        ];
        // Every pod reads the cluster's CA, which says nothing about this pod.
        return
            from pair in names
            where pair is { Map: not (null or "kube-root-ca.crt") } or { Secret: not null }
            select ObjectRow.IdOf(
                pair.Secret is null ? "ConfigMap" : "Secret", pod.Metadata.Namespace, pair.Secret ?? pair.Map!);
    }
}
