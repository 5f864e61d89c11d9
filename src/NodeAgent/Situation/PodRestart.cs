using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Situation;

/// <summary>
/// The rule RestartAllContainers. The attempts from before the exit that matched it are void, so the pod begins again
/// with its first init container. That follows from the runtime's containers alone, and so survives the agent.
/// </summary>
internal static class PodRestart
{
    /// <summary>The last exit that matched such a rule; null if there is none.</summary>
    public static RuntimeContainer? CauseOf(PodSituation now) => ContainerRestarts.MayRestartAll(now.Spec)
        ? now.Runtime.Containers.Where(attempt => IsCause(now.Spec, attempt)).MaxBy(
            static attempt => attempt.FinishedAt)
        : null;

    /// <summary>The last attempt of a container, unless that is void.</summary>
    public static RuntimeContainer? Current(PodSituation now, string name) =>
        now.Runtime.Latest(name) is { } last && !IsVoid(now, last) ? last : null;

    public static bool IsVoid(PodSituation now, RuntimeContainer attempt) =>
        CauseOf(now) is { } cause && (attempt.CreatedAt < cause.FinishedAt || IsCause(now.Spec, attempt));

    /// <summary>The void attempts that have no successor yet. Debug containers are left alone.</summary>
    public static RuntimeContainer[] Pending(PodSituation now) => CauseOf(now) is null ? [] :
    [
        .. ContainerRules.AllOf(now.Spec).Select(container => now.Runtime.Latest(container.Name))
            .OfType<RuntimeContainer>().Where(attempt => IsVoid(now, attempt)),
    ];

    private static bool IsCause(PodSpec spec, RuntimeContainer attempt) => attempt.State == ContainerRunState.Exited
        && ContainerRules.AllOf(spec).Any(container => container.Name == attempt.Name
            && ContainerRestarts.ActionAfter(container, attempt.ExitCode) == ContainerRestarts.RestartAll);
}
