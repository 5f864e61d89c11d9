using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Disruptions;

/// <summary>
/// Resets the DisruptionTarget condition of a pod that was not deleted after all, so that a later failure counts as its
/// own (kubernetes, pkg/controller/disruption/disruption.go: syncStalePodDisruption).
/// </summary>
internal static class StaleDisruptionPlan
{
    private static readonly TimeSpan DeletionMax = TimeSpan.FromMinutes(2);

    /// <summary>Ignores the condition if the node set it: a node terminates a pod without deleting it.</summary>
    public static PodCondition? FindMark(Pod pod) => PodStates.IsActive(pod)
        ? pod.Status.Conditions?.Find(
            static condition =>
                condition is { Type: "DisruptionTarget", Status: "True", Reason: not "TerminationByKubelet" })
        : null;

    public static Plan Of(Pod pod, Moment now)
    {
        if (FindMark(pod) is not { } mark)
        {
            return Plan.Nothing;
        }

        if (mark.LastTransitionTime is { } marked && DeletionMax - now.Since(marked) is { Ticks: > 0 } left)
        {
            return new Plan { RequeueAfter = left };
        }

        Pod spared = pod.Clone();
        spared.Status.Conditions![pod.Status.Conditions!.IndexOf(mark)] = new PodCondition
        {
            Type = mark.Type,
            Status = "False",
            LastTransitionTime = now.Date,
            ObservedGeneration = pod.Metadata.Generation,
        };
        return new Plan { Writes = [new Write.UpdateStatus(spared)] };
    }
}
