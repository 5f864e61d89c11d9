using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>Keeps the main containers running.</summary>
internal static class MainContainerPlan
{
    /// <summary>Every main container has ended for good, or has failed a probe and will not be started again.</summary>
    public static bool IsOver(PodSituation now, RuntimeSandbox sandbox) => (now.Spec.Containers ?? [])
        .TrueForAll(container =>
    {
        RuntimeContainer? last = PodRestart.Current(now, container.Name);
        return last is { IsRunning: true } && last.SandboxId == sandbox.Id
            ? !ContainerRestarts.MayRestart(now.Spec, container)
                && ContainerRules.FailedProbe(last, now.State[container.Name].Probes) is not null
            : !ContainerRules.ShouldStart(now.Spec, container, last);
    });

    public static void Add(PlanDraft draft, RuntimeSandbox sandbox)
    {
        PodSituation now = draft.Situation;
        foreach (Container container in now.Spec.Containers ?? [])
        {
            RuntimeContainer? last = PodRestart.Current(now, container.Name);
            if (last is { IsRunning: true } && last.SandboxId == sandbox.Id)
            {
                draft.ReplaceIfNeeded(container, last, ContainerRestarts.PolicyOf(now.Spec, container) != "Never");
            }
            else if (ContainerRules.ShouldStart(now.Spec, container, last))
            {
                draft.Start(container.Name);
            }
        }
    }
}
