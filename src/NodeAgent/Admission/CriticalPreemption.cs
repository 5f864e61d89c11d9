namespace Keelson.NodeAgent.Admission;

/// <summary>
/// Chooses the pods to preempt so that a critical pod gets its requests: the fewest guaranteed ones, then the fewest
/// burstable ones, then the others (kubernetes, pkg/kubelet/preemption/preemption.go).
/// </summary>
internal static class CriticalPreemption
{
    private static readonly string[] Classes = ["Guaranteed", "Burstable", "BestEffort"];

    /// <returns>Null if preempting all candidates would not be enough.</returns>
    public static IReadOnlyList<Pod>? Choose(Pod pod, IEnumerable<Pod> running, IReadOnlyList<Shortage> shortages)
    {
        List<Pod> candidates = [.. running.Where(other => CriticalPods.MayPreempt(pod, other))];
        if (Subtract(shortages, candidates).Count > 0)
        {
            return null;
        }

        List<Pod> chosen = [];
        foreach (string quality in Classes)
        {
            List<Pod> own = candidates.FindAll(pod => pod.Status.QosClass == quality);
            // Assume that the pods of the lower QoS classes are preempted first.
            candidates.RemoveAll(own.Contains);
            chosen.AddRange(ChooseNearest(own, Subtract(shortages, [.. chosen, .. candidates])));
        }

        return chosen;
    }

    /// <summary>Greedy: always takes the pod that leaves the smallest remaining shortage.</summary>
    private static List<Pod> ChooseNearest(List<Pod> pods, List<Shortage> shortages)
    {
        List<Pod> left = [.. pods];
        List<Pod> chosen = [];
        while (shortages.Count > 0)
        {
            Pod next = left.MinBy(pod => (
                Distance(shortages, pod), PodAmounts.Of("memory", pod), PodAmounts.Of("cpu", pod)))!;
            left.Remove(next);
            chosen.Add(next);
            shortages = Subtract(shortages, [next]);
        }

        return chosen;
    }

    /// <summary>How much of the shortages would remain. Each counts the same, whatever its unit.</summary>
    private static double Distance(IReadOnlyList<Shortage> shortages, Pod pod) => shortages.Sum(shortage =>
    {
        double remaining = Math.Max(0, shortage.Amount - PodAmounts.Of(shortage.Resource, pod));
        return Math.Pow(remaining / shortage.Amount, 2);
    });

    private static List<Shortage> Subtract(IReadOnlyList<Shortage> shortages, IReadOnlyCollection<Pod> pods) =>
    [
        .. shortages
            .Select(shortage =>
                shortage with { Amount = shortage.Amount - pods.Sum(pod => PodAmounts.Of(shortage.Resource, pod)) })
            .Where(static shortage => shortage.Amount > 0),
    ];
}
