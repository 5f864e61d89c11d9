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
                .Where(ContainerRules.IsSidecar).Select(static one => one.Name),
        ];
        RuntimeContainer[] running = [.. runtime.Containers.Where(static one => one.MayRun)];
        foreach (RuntimeContainer one in running
            .OrderBy(one => sidecars.Contains(one.Name)).ThenByDescending(one => sidecars.IndexOf(one.Name)))
        {
            draft.Add(new PodStep.StopContainer(one, grace, why) { WaitsForTurn = sidecars.Contains(one.Name) });
        }

        if (running.Length > 0)
        {
            return false;
        }

        foreach (RuntimeSandbox one in runtime.Sandboxes.Where(static one => one.IsReady))
        {
            draft.Add(new PodStep.StopSandbox(one.Id));
        }

        return draft.Steps.Count == 0;
    }
}
