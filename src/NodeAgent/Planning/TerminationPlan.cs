using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>
/// Terminates a pod: its containers, then the sidecars in reverse order, then the sandbox (kubernetes,
/// pkg/kubelet/kuberuntime/kuberuntime_termination_order.go).
/// </summary>
internal static class TerminationPlan
{
    /// <summary>True if nothing runs any more.</summary>
    public static bool Add(PlanDraft draft, TimeSpan grace, string why = "")
    {
        RuntimePod runtime = draft.Situation.Runtime;
        List<string> sidecars =
        [
            .. (draft.Situation.Spec.InitContainers ?? [])
                .Where(ContainerRules.IsSidecar).Select(static container => container.Name),
        ];
        RuntimeContainer[] running = [.. runtime.Containers.Where(static container => container.MayRun)];
        foreach (RuntimeContainer candidate in running
            .OrderBy(container => sidecars.Contains(container.Name))
            .ThenByDescending(container => sidecars.IndexOf(container.Name)))
        {
            draft.Add(
                new PodStep.StopContainer(candidate, grace, why) { WaitsForTurn = sidecars.Contains(candidate.Name) });
        }

        if (running.Length > 0)
        {
            return false;
        }

        foreach (RuntimeSandbox sandbox in runtime.Sandboxes.Where(static sandbox => sandbox.IsReady))
        {
            draft.Add(new PodStep.StopSandbox(sandbox.Id));
        }

        return draft.Steps.Count == 0;
    }
}
