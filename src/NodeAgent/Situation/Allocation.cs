namespace Keelson.NodeAgent.Situation;

/// <summary>
/// The resources that the node has granted a pod. They differ from its spec between a resize and the node's acceptance
/// of it (kubernetes, pkg/kubelet/allocation/allocation_manager.go).
/// </summary>
internal static class Allocation
{
    /// <summary>The resources of a pod that has none of its own. Shared, and never changed.</summary>
    public static readonly ResourceRequirements None = new();

    /// <summary>These resources can change while a container runs.</summary>
    private static readonly string[] Resizable = ["cpu", "memory"];

    /// <summary>The pod with what it was granted: the same object if that is what it asks for.</summary>
    public static Pod Of(Pod pod, PodWorkerState state)
    {
        if (!ChangesOfPod(state.AllocatedToPod, pod.Spec).Any() && !ContainerRules.AllOf(pod.Spec).Any(container =>
            state[container.Name].Allocated is { } granted && Changed(granted, container.Resources).Any()))
        {
            return pod;
        }

        Pod allocated = pod.Clone();
        allocated.Spec.Resources = pod.Spec.Resources is null ? null : state.AllocatedToPod ?? allocated.Spec.Resources;
        foreach (Container candidate in ContainerRules.AllOf(allocated.Spec))
        {
            candidate.Resources = state[candidate.Name].Allocated ?? candidate.Resources;
        }

        return allocated;
    }

    /// <summary>Records that the pod gets what it asks for.</summary>
    public static PodWorkerState Grant(Pod pod, PodWorkerState state) => ContainerRules.AllOf(pod.Spec).Aggregate(
        state with { Resize = new() { IsInProgress = true }, AllocatedToPod = pod.Spec.Resources ?? None },
        static (all, container) => all.With(container.Name, state => state with { Allocated = container.Resources }));

    /// <summary>The names of the resources whose request or limit differs.</summary>
    public static IEnumerable<string> Changed(ResourceRequirements before, ResourceRequirements after) =>
        Resizable.Where(name => AmountOf(before.Requests, name) != AmountOf(after.Requests, name)
            || AmountOf(before.Limits, name) != AmountOf(after.Limits, name));

    /// <summary>The containers that run with other resources than they were granted.</summary>
    public static IEnumerable<Container> Outdated(PodSituation now) =>
        ContainerRules.AllOf(now.Spec).Where(container => ChangesOf(now, container).Any());

    /// <summary>A container or the pod's control group has yet to get what was granted.</summary>
    public static bool IsInProgress(PodSituation now) => Outdated(now).Any()
        || (ChangesOfPod(now.State.AppliedToPod, now.Spec).Any() && now.Runtime.ReadySandbox is not null);

    /// <summary>
    /// The names of the resources in which a container differs from what it was granted. A container without a limit of
    /// its own has the pod's.
    /// </summary>
    public static IEnumerable<string> ChangesOf(PodSituation now, Container container) =>
        now.AppliedTo(container.Name) is not { } applied ? [] : Changed(applied.Resources, container.Resources).Union(
            ChangesOfPod(now.State.AppliedToPod, now.Spec).Where(
                name => AmountOf(container.Resources.Limits, name).IsZero));

    private static IEnumerable<string> ChangesOfPod(ResourceRequirements? before, PodSpec spec) =>
        before is null || spec.Resources is null ? [] : Changed(before, spec.Resources);

    private static Quantity AmountOf(Dictionary<string, Quantity>? amounts, string name) =>
        amounts?.GetValueOrDefault(name) ?? default;
}
