using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Status;

/// <summary>
/// What a pod's status says, computed from the runtime's responses and the status before (kubernetes,
/// pkg/kubelet/kubelet_pods.go: generateAPIPodStatus).
/// </summary>
internal static class PodStatuses
{
    /// <param name="now">The pod, the runtime's state and the time.</param>
    /// <param name="waiting">Why containers wait that are to be started, by name.</param>
    /// <param name="hasEnded">Nothing of the pod runs or will be started.</param>
    public static PodStatus Of(
        PodSituation now, IReadOnlyDictionary<string, ContainerStateWaiting> waiting, bool hasEnded)
    {
        if (hasEnded && now.HasFinished && (now.Runtime.IsEmpty || ReportedConditions.ReportsNoSandbox(now.Pod.Status)))
        {
            // The final status has already been reported.
            return now.Pod.Status;
        }

        PodStatus status = now.Pod.Status.Clone();
        status.ObservedGeneration = now.Pod.Metadata.Generation;
        bool wasRefused = hasEnded && now.Termination is not null && status.StartTime is null;
        status.StartTime ??= Seconds(now.WallTime);
        if (wasRefused)
        {
            // Nothing of the pod was ever made (pkg/kubelet/kubelet.go: rejectPod).
            SetPhase(status, now, hasEnded);
            ReportedConditions.Clear(status);
            return status;
        }

        SetAddresses(status, now);
        SetResources(status, now);
        var containers = new ContainerStatuses(now, waiting, hasEnded);
        status.InitContainerStatuses = containers.OfInit();
        status.ContainerStatuses = containers.OfMain();
        status.EphemeralContainerStatuses = containers.OfEphemeral();
        SetPhase(status, now, hasEnded);
        ReportedConditions.Set(status, now);
        if (hasEnded && status.Phase is (PodPhases.Pending or PodPhases.Running))
        {
            // A terminated pod must be Succeeded or Failed. Upstream sets this after computing the conditions
            // (pkg/kubelet/status/status_manager.go: TerminatePod).
            status.Phase = PodPhases.Failed;
        }

        return status;
    }

    /// <summary>Times in the API are whole seconds; a fraction would look like a change.</summary>
    public static DateTimeOffset Seconds(DateTimeOffset time) =>
        new(time.UtcTicks - (time.UtcTicks % TimeSpan.TicksPerSecond), TimeSpan.Zero);

    private static void SetPhase(PodStatus status, PodSituation now, bool hasEnded)
    {
        if (now.HasFinished)
        {
            return;
        }

        if (now.Termination is { } termination)
        {
            // The phase stays until nothing is left running: once a pod has failed, it gets no other reason.
            if (hasEnded)
            {
                (status.Phase, status.Reason, status.Message) =
                    (PodPhases.Failed, termination.Reason, termination.Message);
            }

            return;
        }

        string before = status.Phase;

        // The exits of a restart of all containers decide nothing.
        status.Phase = hasEnded || PodRestart.Pending(now).Length == 0 ? PodPhase.Of(now.Spec, status, hasEnded)
            : before == PodPhases.Running ? before
            : PodPhases.Pending;
        if (status.Phase != before)
        {
            (status.Reason, status.Message) = ("", "");
        }
    }

    private static void SetResources(PodStatus status, PodSituation now)
    {
        if (now.ReportsNewFields && now.Spec.Resources is { } granted)
        {
            status.AllocatedResources = granted.Requests is { } requests ? new(requests) : null;
            status.Resources = (now.State.AppliedToPod ?? granted).Clone();
        }
    }

    /// <summary>A pod that has ended keeps its addresses in the status.</summary>
    private static void SetAddresses(PodStatus status, PodSituation now)
    {
        IReadOnlyList<string> own = now.Spec.HostNetwork ? now.HostAddresses
            : now.Runtime.ReadySandbox?.Addresses ?? [];
        if (own.Count > 0)
        {
            status.PodIP = own[0];
            status.PodIPs = [.. own.Select(static address => new PodIP { Ip = address })];
        }

        if (now.HostAddresses is [var host, ..])
        {
            status.HostIP = host;
            status.HostIPs = [.. now.HostAddresses.Select(static address => new HostIP { Ip = address })];
        }
    }
}
