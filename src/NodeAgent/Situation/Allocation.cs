namespace Keelson.NodeAgent.Situation;

/// <summary>
/// The resources that the node has granted a pod. They differ from its spec between a resize and the node's acceptance
/// of it (kubernetes, pkg/kubelet/allocation/allocation_manager.go).
/// </summary>
internal static class Allocation
{
    /// <summary>These can change while a container runs.</summary>
    private static readonly string[] Resizable = ["cpu", "memory"];

    /// <summary>The pod with what it was granted: the same object if that is what it asks for.</summary>
    public static Pod Of(Pod pod, PodWorkerState state)
    {
        if (!ContainerRules.AllOf(pod.Spec).Any(container =>
            state[container.Name].Allocated is { } granted && Changed(granted, container.Resources).Any()))
        {
            return pod;
        }

        Pod allocated = pod.Clone();
        foreach (Container candidate in ContainerRules.AllOf(allocated.Spec))
        {
            candidate.Resources = state[candidate.Name].Allocated ?? candidate.Resources;
        }

        return allocated;
    }

    /// <summary>Records that the pod gets what it asks for.</summary>
    public static PodWorkerState Grant(Pod pod, PodWorkerState state) => ContainerRules.AllOf(pod.Spec).Aggregate(
        state with { Resize = new ResizeWorkerState { IsInProgress = true } },
        static (all, container) => all.With(container.Name, state => state with { Allocated = container.Resources }));

    /// <summary>The names of the resources whose request or limit differs.</summary>
    public static IEnumerable<string> Changed(ResourceRequirements before, ResourceRequirements after) =>
        Resizable.Where(name => AmountOf(before.Requests, name) != AmountOf(after.Requests, name)
            || AmountOf(before.Limits, name) != AmountOf(after.Limits, name));

    /// <summary>The containers that run with other resources than they were granted.</summary>
    public static IEnumerable<Container> Outdated(PodSituation now) =>
        ContainerRules.LongRunningOf(now.Spec).Where(container => ChangesOf(now, container).Any());

    /// <summary>The names of those resources.</summary>
    public static IEnumerable<string> ChangesOf(PodSituation now, Container container) =>
        now.AppliedTo(container.Name) is { } applied ? Changed(applied.Resources, container.Resources) : [];

    private static Quantity AmountOf(Dictionary<string, Quantity>? amounts, string name) =>
        amounts?.GetValueOrDefault(name) ?? default;
}
