using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Status;

/// <summary>The conditions that the node reports (kubernetes, pkg/kubelet/status/generate.go).</summary>
internal static class ReportedConditions
{
    private const string True = "True";
    private const string False = "False";

    private const string Disruption = "DisruptionTarget";

    private const string ResizePending = "PodResizePending";
    private const string ResizeInProgress = "PodResizeInProgress";

    private const string Restarting = "AllContainersRestarting";

    private static readonly string[] Own =
        ["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"];

    /// <summary>
    /// Sets the agent's conditions in a status whose phase and containers are known already; other conditions stay.
    /// </summary>
    public static void Set(PodStatus status, PodSituation now)
    {
        List<PodCondition> before = status.Conditions ?? [];
        List<PodCondition> others = before.FindAll(static condition =>
            !Own.Contains(condition.Type) && condition.Type is not (ResizePending or ResizeInProgress or Restarting));
        ConditionState containers = ContainersReady(now.Spec, status);
        ConditionState[] verdicts =
        [
            new(now.Runtime.ReadySandbox is not null),
            Initialized(now.Spec, status),
            containers.IsTrue ? GatesReady(now.Spec, others) : containers,
            containers,
            new(true),
        ];
        status.Conditions =
        [
            .. others,
            .. OfResize(now).Concat(OfRestart(now)).Select(entry =>
                Condition(entry.Type, entry.Verdict, before.Find(other => other.Type == entry.Type), now)),
            .. Own.Zip(verdicts, (type, verdict) =>
                Condition(type, verdict, before.Find(condition => condition.Type == type), now)),
        ];
        if (now.Termination is { Disruption.Length: > 0 } termination
            && !others.Exists(static condition => condition.Type == Disruption))
        {
            var disrupted = new ConditionState(true, "TerminationByKubelet", termination.Disruption);
            status.Conditions.Add(Condition(Disruption, disrupted, before: null, now));
        }
    }

    /// <summary>
    /// Removes the agent's conditions from the status of a pod that never began; other conditions stay.
    /// </summary>
    public static void Clear(PodStatus status) =>
        status.Conditions?.RemoveAll(static condition => Own.Contains(condition.Type));

    /// <summary>The node has reported that the pod's sandbox is gone.</summary>
    public static bool ReportsNoSandbox(PodStatus status) =>
        status.Conditions?.Exists(static condition => condition.Type == Own[0] && condition.Status == False) == true;

    /// <summary>The resize conditions are present only while they are true.</summary>
    private static IEnumerable<(string Type, ConditionState Verdict)> OfResize(PodSituation now)
    {
        ResizeWorkerState resize = now.State.Resize;
        if (resize.Delay is { } delay && !now.IsTerminating)
        {
            yield return (ResizePending, new ConditionState(true, delay.Reason, delay.Message));
        }

        if (Allocation.IsInProgress(now))
        {
            yield return (
                ResizeInProgress, new ConditionState(true, resize.Error?.Reason ?? "", resize.Error?.Message ?? ""));
        }
    }

    private static IEnumerable<(string Type, ConditionState Verdict)> OfRestart(PodSituation now) =>
        !ContainerRestarts.MayRestartAll(now.Spec) ? []
        : !now.IsTerminating && PodRestart.Pending(now).Length > 0
            ? [(Restarting, new ConditionState(
                true, "RestartAllContainersStarted", "container exited with restart policy rule"))]
        : [(Restarting, new ConditionState(false))];

    private static PodCondition Condition(string type, ConditionState verdict, PodCondition? before, PodSituation now)
    {
        string status = verdict.IsTrue ? True : False;
        return new PodCondition
        {
            Type = type,
            Status = status,
            Reason = verdict.Reason,
            Message = verdict.Message,
            ObservedGeneration = now.Pod.Metadata.Generation,
            LastTransitionTime =
                before?.Status == status ? before.LastTransitionTime : PodStatuses.Seconds(now.WallTime),
        };
    }

    private static ConditionState ContainersReady(PodSpec spec, PodStatus status)
    {
        if (status.Phase is PodPhases.Succeeded or PodPhases.Failed)
        {
            return new ConditionState(false, status.Phase == PodPhases.Failed ? "PodFailed" : "PodCompleted");
        }

        IEnumerable<ContainerStatus> sidecars = (spec.InitContainers ?? []).Zip(status.InitContainerStatuses ?? [])
            .Where(static status => ContainerRules.IsSidecar(status.First)).Select(static entry => entry.Second);
        // The containers come in the order of the spec.
        IEnumerable<ContainerStatus> main = (spec.Containers ?? [])
            .Select(container => status.ContainerStatuses?.Find(other => other.Name == container.Name))
            .OfType<ContainerStatus>();
        string[] unready =
            [.. sidecars.Concat(main).Where(static status => !status.Ready).Select(static status => status.Name)];
        return unready.Length == 0
            ? new ConditionState(true)
            : new ConditionState(
                false, "ContainersNotReady", $"containers with unready status: [{string.Join(' ', unready)}]");
    }

    private static ConditionState Initialized(PodSpec spec, PodStatus status)
    {
        if (status.Phase == PodPhases.Succeeded)
        {
            return new ConditionState(true, "PodCompleted");
        }

        // Once a main container has started, a sidecar that restarts changes nothing.
        bool hasStarted = status.ContainerStatuses?.Exists(static status => status.Started == true
            || status.State.Terminated is not null || status.LastState.Terminated is not null) == true;
        string[] missing =
        [
            .. (spec.InitContainers ?? []).Zip(status.InitContainerStatuses ?? [])
                .Where(static status =>
                    ContainerRules.IsSidecar(status.First) ? status.Second.Started != true : !status.Second.Ready)
                .Select(static entry => entry.First.Name),
        ];
        return hasStarted || missing.Length == 0
            ? new ConditionState(true)
            : new ConditionState(
                false, "ContainersNotInitialized", $"containers with incomplete status: [{string.Join(' ', missing)}]");
    }

    private static ConditionState GatesReady(PodSpec spec, List<PodCondition> conditions)
    {
        string[] errors =
        [
            .. (spec.ReadinessGates ?? [])
                .Select(gate =>
                    Validate(gate.ConditionType, conditions.Find(condition => condition.Type == gate.ConditionType)))
                .OfType<string>(),
        ];
        return errors.Length == 0
            ? new ConditionState(true)
            : new ConditionState(false, "ReadinessGatesNotReady", string.Join(", ", errors));
    }

    private static string? Validate(string gate, PodCondition? condition) =>
        condition is null ? $"corresponding condition of pod readiness gate \"{gate}\" does not exist."
        : condition.Status == True ? null
        : $"the status of pod readiness gate \"{gate}\" is not \"True\", but {condition.Status}";

    private readonly record struct ConditionState(bool IsTrue, string Reason = "", string Message = "");
}
