using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>Keeps the main containers running.</summary>
internal static class MainPlan
{
    /// <summary>Every main container has ended for good, or has failed a probe and will not be started again.</summary>
    public static bool IsOver(PodSituation now, RuntimeSandbox sandbox) => (now.Spec.Containers ?? [])
        .TrueForAll(container =>
    {
        RuntimeContainer? last = now.Runtime.Latest(container.Name);
        return last is { IsRunning: true } && last.SandboxId == sandbox.Id
            ? !Restarts(now) && ContainerRules.FailedProbe(last, now.State[container.Name].Probes) is not null
            : !ContainerRules.ShouldStart(now.Spec, last);
    });

    public static void Add(PlanDraft draft, RuntimeSandbox sandbox)
    {
        PodSituation now = draft.Situation;
        foreach (Container container in now.Spec.Containers ?? [])
        {
            RuntimeContainer? last = now.Runtime.Latest(container.Name);
            if (last is { IsRunning: true } && last.SandboxId == sandbox.Id)
            {
                draft.ReplaceIfNeeded(container, last, Restarts(now));
            }
            else if (ContainerRules.ShouldStart(now.Spec, last))
            {
                draft.Start(container.Name);
            }
        }
    }

    private static bool Restarts(PodSituation now) => now.Spec.RestartPolicy != "Never";
}
