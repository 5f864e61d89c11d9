using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Columns;

/// <summary>
/// A pod's state in one word, and counts of its containers (kubernetes, pkg/printers/internalversion/printers.go:
/// printPod).
/// </summary>
/// <remarks>
/// Until the pod is initialized only init containers count. Sidecars (init containers with restartPolicy Always) count
/// as containers.
/// </remarks>
internal struct PodSummary
{
    private readonly Pod _pod;
    private long _sidecarRestarts;
    private DateTimeOffset? _lastSidecarRestart;

    private PodSummary(Pod pod)
    {
        _pod = pod;
        PodStatus status = pod.Status;
        Status = status.Reason.Length > 0 ? status.Reason : status.Phase;
        if (status.Conditions?.Exists(static condition => condition is
            { Type: "PodScheduled", Reason: "SchedulingGated" }) == true)
        {
            Status = "SchedulingGated";
        }

        Containers = pod.Spec.Containers?.Count ?? 0;
        foreach (Container container in pod.Spec.InitContainers ?? [])
        {
            Containers += IsSidecar(container) ? 1 : 0;
        }
    }

    /// <summary>"Running", "CrashLoopBackOff", "Init:1/2".</summary>
    public string Status { get; private set; }

    public int Containers { get; }

    public int Ready { get; private set; }

    public long Restarts { get; private set; }

    public DateTimeOffset? LastRestart { get; private set; }

    public static PodSummary Of(Pod pod)
    {
        var summary = new PodSummary(pod);
        bool isInitialized = summary.ReadInitContainers();
        if (isInitialized || HasCondition(pod, "Initialized"))
        {
            summary.ReadContainers();
        }

        if (pod.Metadata.DeletionTimestamp is not null)
        {
            if (pod.Status.Reason == "NodeLost")
            {
                summary.Status = "Unknown";
            }
            else if (pod.Status.Phase is not ("Succeeded" or "Failed"))
            {
                summary.Status = "Terminating";
            }
        }

        return summary;
    }

    private static bool HasCondition(Pod pod, string type) =>
        pod.Status.Conditions?.Find(condition => condition.Type == type)?.Status == "True";

    private static bool IsSidecar(Container? container) => container?.RestartPolicy == "Always";

    private static DateTimeOffset? Later(DateTimeOffset? time, ContainerStatus container) =>
        container.LastState.Terminated?.FinishedAt is { } ended && !(ended <= time) ? ended : time;

    private static string ReasonOf(ContainerStateTerminated ended) =>
        ended.Reason.Length > 0 ? ended.Reason
        : ended.Signal != 0 ? string.Create(CultureInfo.InvariantCulture, $"Signal:{ended.Signal}")
        : string.Create(CultureInfo.InvariantCulture, $"ExitCode:{ended.ExitCode}");

    /// <summary>False if an init container has not finished; later ones have not started.</summary>
    private bool ReadInitContainers()
    {
        List<ContainerStatus> statuses = _pod.Status.InitContainerStatuses ?? [];
        for (int index = 0; index < statuses.Count; index++)
        {
            ContainerStatus container = statuses[index];
            bool isSidecar = IsSidecar(_pod.Spec.InitContainers?.Find(spec => spec.Name == container.Name));
            Restarts += container.RestartCount;
            LastRestart = Later(LastRestart, container);
            if (isSidecar)
            {
                _sidecarRestarts += container.RestartCount;
                _lastSidecarRestart = Later(_lastSidecarRestart, container);
            }

            if (container.State.Terminated is { ExitCode: 0 })
            {
                continue;
            }

            if (isSidecar && container.Started == true)
            {
                Ready += container.Ready ? 1 : 0;
                continue;
            }

            Status = "Init:" + Progress(container.State, index);
            return false;
        }

        return true;
    }

    private readonly string Progress(ContainerState state, int index) =>
        state.Terminated is { } ended ? ReasonOf(ended)
        : state.Waiting?.Reason is { Length: > 0 } reason and not "PodInitializing" ? reason
        : string.Create(CultureInfo.InvariantCulture, $"{index}/{_pod.Spec.InitContainers?.Count ?? 0}");

    /// <summary>The first container with a reason determines the pod's state.</summary>
    private void ReadContainers()
    {
        (Restarts, LastRestart) = (_sidecarRestarts, _lastSidecarRestart);
        bool isRunning = false;
        string failure = "";
        List<ContainerStatus> statuses = _pod.Status.ContainerStatuses ?? [];
        for (int index = statuses.Count - 1; index >= 0; index--)
        {
            ContainerStatus container = statuses[index];
            Restarts += container.RestartCount;
            LastRestart = Later(LastRestart, container);
            if (container.State.Waiting is { Reason.Length: > 0 } waiting)
            {
                Status = waiting.Reason;
            }
            else if (container.State.Terminated is { } ended)
            {
                Status = ReasonOf(ended);
                if (ended.ExitCode != 0)
                {
                    failure = Status;
                }
            }
            else if (container is { Ready: true, State.Running: not null })
            {
                isRunning = true;
                Ready++;
            }
        }

        if (Status == "Completed")
        {
            // At least one container has completed; the others may still run.
            bool isReady = _pod.Status.Conditions?.Exists(
                static condition => condition is { Type: "Ready", Status: "True" }) == true;
            if (isRunning && isReady)
            {
                Status = "Running";
            }
            else if (failure.Length > 0)
            {
                Status = failure;
            }
            else if (isRunning)
            {
                Status = "NotReady";
            }
        }
    }
}
