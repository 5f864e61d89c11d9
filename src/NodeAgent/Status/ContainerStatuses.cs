using System.Text;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Status;

/// <summary>
/// The statuses of a pod's containers (kubernetes, pkg/kubelet/kubelet_pods.go: convertToAPIContainerStatuses;
/// pkg/kubelet/prober/prober_manager.go: UpdatePodStatus).
/// </summary>
internal sealed class ContainerStatuses(
    PodSituation now, IReadOnlyDictionary<string, ContainerStateWaiting> waiting, bool hasEnded)
{
    /// <summary>The exit code reported when the real one is unknown.</summary>
    private const int LostExitCode = 137;

    private const string LostReason = "ContainerStatusUnknown";

    /// <summary>
    /// Shared by the termination messages of all of a pod's containers (pkg/kubelet/container/runtime.go).
    /// </summary>
    private const int MessageBytesMax = 12 * 1024;

    private bool HasInitContainers => now.Spec.InitContainers is { Count: > 0 };

    public List<ContainerStatus>? OfInit() => now.Spec.InitContainers?.ConvertAll(container =>
    {
        ContainerStatus status = Of(container, now.Pod.Status.InitContainerStatuses);
        SetStarted(container, status);
        status.Ready = ContainerRules.IsSidecar(container)
            ? status.Started == true && IsReady(container)
            : status.State.Terminated is { ExitCode: 0 };
        return status;
    });

    /// <summary>The main containers' statuses in the order of their names, as upstream lists them.</summary>
    public List<ContainerStatus>? OfMain() => now.Spec.Containers?.ConvertAll(container =>
    {
        ContainerStatus status = Of(container, now.Pod.Status.ContainerStatuses);
        SetStarted(container, status);
        status.Ready = status.Started == true && IsReady(container);
        return status;
    }).OrderBy(static status => status.Name, StringComparer.Ordinal).ToList();

    public List<ContainerStatus>? OfEphemeral() => now.Spec.EphemeralContainers?.ConvertAll(container =>
        Of(new Container { Name = container.Name, Image = container.Image },
            now.Pod.Status.EphemeralContainerStatuses));

    private ContainerStatus Of(Container container, List<ContainerStatus>? statuses)
    {
        ContainerStatus? before = statuses?.Find(status => status.Name == container.Name);
        ContainerStatus status = now.Runtime.Latest(container.Name) is { } last
            ? Of(container, last, before)
            : WithoutContainer(container, before);
        if (waiting.TryGetValue(container.Name, out ContainerStateWaiting? reason) && status.State.Running is null)
        {
            if (status.State.Terminated is not null)
            {
                status.LastState = status.State;
            }

            status.State = new ContainerState { Waiting = reason };
        }

        if (hasEnded && status.State.Terminated is null && before?.State.Running is not null)
        {
            status.State = new ContainerState
            {
                Terminated = Lost("The container could not be located when the pod was terminated"),
            };
        }

        return status;
    }

    private ContainerStatus Of(Container container, RuntimeContainer last, ContainerStatus? before)
    {
        ContainerStatus status = New(container);
        status.RestartCount = last.Attempt;
        status.ContainerID = IdOf(last);
        status.ImageID = last.ImageRef;
        status.Image = last.Image.Length > 0 ? last.Image : container.Image;
        status.State = StateOf(last);
        status.LastState = now.Runtime.Previous(container.Name) is { } previous ? StateOf(previous)
            : LastStateOfRemoved(container, last, before);
        status.Resources = (now.AppliedTo(container.Name)?.Resources ?? container.Resources).Clone();
        status.AllocatedResources = container.Resources.Requests is { } requests ? new(requests) : null;
        status.AllocatedResourcesStatus =
            now.ReportsNewFields && now.DeviceHealth?[container.Name].ToList() is [_, ..] devices ? devices : null;
        return status;
    }

    /// <summary>The runtime has no earlier attempt. If there was one, only the former status knows of it.</summary>
    private ContainerState LastStateOfRemoved(Container container, RuntimeContainer last, ContainerStatus? before)
    {
        if (before is null || last.Attempt == 0 || before.LastState.Terminated?.ContainerID == IdOf(last))
        {
            return new();
        }

        ContainerStatus known = before.ContainerID == IdOf(last) ? before : WithoutContainer(container, before);
        return known.LastState.Clone();
    }

    /// <summary>
    /// The runtime has no such container: it was not made yet, or it was removed behind the agent's back.
    /// </summary>
    private ContainerStatus WithoutContainer(Container container, ContainerStatus? before)
    {
        if (before?.State.Terminated is not null)
        {
            return before.Clone();
        }

        ContainerStatus status = New(container);
        status.State.Waiting = new() { Reason = HasInitContainers ? "PodInitializing" : "ContainerCreating" };
        status.RestartCount = now.Pod.Metadata.DeletionTimestamp is null && !hasEnded
            ? ContainerRules.NextAttempt(before) : before?.RestartCount ?? 0;
        status.LastState = before?.LastState.Clone() ?? new();
        if (before?.State.Running is not null && status.LastState.Terminated is null)
        {
            status.LastState.Terminated = Lost(
                "The container could not be located when the pod was deleted.  The container used to be Running");
        }

        return status;
    }

    private ContainerStatus New(Container container) => new()
    {
        Name = container.Name,
        Image = container.Image,
        VolumeMounts = container.VolumeMounts?.ConvertAll(mount => new VolumeMountStatus
        {
            Name = mount.Name,
            MountPath = mount.MountPath,
            ReadOnly = mount.ReadOnly,
            RecursiveReadOnly = !mount.ReadOnly ? null
                : mount.RecursiveReadOnly is "Enabled" or "IfPossible" && now.State.HasRecursiveReadOnlyMounts
                    ? "Enabled" : "Disabled",
        }),
    };

    private static ContainerStateTerminated Lost(string message) =>
        new() { Reason = LostReason, Message = message, ExitCode = LostExitCode };

    private string IdOf(RuntimeContainer container) => $"{now.RuntimeName}://{container.Id}";

    private ContainerState StateOf(RuntimeContainer container) => container.State switch
    {
        ContainerRunState.Running => new() { Running = new() { StartedAt = Seconds(container.StartedAt) } },
        ContainerRunState.Exited => new() { Terminated = EndOf(container) },
        _ => new() { Waiting = new() },
    };

    private ContainerStateTerminated EndOf(RuntimeContainer container) => new()
    {
        ExitCode = container.ExitCode,
        Reason = container.Reason,
        Message = Shorten(container.Message),
        // Upstream shows the runtime's zero for a container that could not be started.
        StartedAt = Seconds(container.StartedAt) ?? DateTimeOffset.UnixEpoch,
        FinishedAt = Seconds(container.FinishedAt),
        ContainerID = IdOf(container),
    };

    /// <summary>Each container gets the same part (pkg/kubelet/status/status_manager.go: normalizeStatus).</summary>
    private string Shorten(string message)
    {
        int containers = (now.Spec.InitContainers?.Count ?? 0) + (now.Spec.Containers?.Count ?? 0)
            + (now.Spec.EphemeralContainers?.Count ?? 0);
        int bytes = MessageBytesMax / Math.Max(1, containers);
        if (Encoding.UTF8.GetByteCount(message) <= bytes)
        {
            return message;
        }

        byte[] whole = Encoding.UTF8.GetBytes(message);
        // A character that does not fit entirely is left out.
        while ((whole[bytes] & 0xC0) == 0x80)
        {
            bytes--;
        }

        return Encoding.UTF8.GetString(whole, 0, bytes);
    }

    private void SetStarted(Container container, ContainerStatus status) =>
        status.Started = status.State.Running is not null
            && now.Runtime.Latest(container.Name) is { } last
            && ContainerRules.HasStarted(container, last, now.State[container.Name].Probes);

    /// <summary>For a container that has started.</summary>
    private bool IsReady(Container container) =>
        container.ReadinessProbe is null
        || (now.Runtime.Latest(container.Name) is { } last
            && ContainerRules.Of(last, now.State[container.Name].Probes)?.Readiness == true);

    private static DateTimeOffset? Seconds(DateTimeOffset? time) => time is { } at ? PodStatuses.Seconds(at) : null;
}
