using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>A pod's conditions and the times of their last transitions.</summary>
internal static class PodConditions
{
    public static bool IsReady(Pod pod) =>
        pod.Status.Conditions?.Find(static condition => condition.Type == "Ready")?.Status == "True";

    /// <summary>Adds a condition, or replaces the one of the same type.</summary>
    public static void Set(PodStatus status, PodCondition condition, DateTimeOffset now)
    {
        List<PodCondition> all = status.Conditions ??= [];
        int index = all.FindIndex(other => other.Type == condition.Type);
        condition.LastTransitionTime =
            index >= 0 && all[index].Status == condition.Status ? all[index].LastTransitionTime : now;
        if (index < 0)
        {
            all.Add(condition);
        }
        else
        {
            all[index] = condition;
        }
    }
}
