using System.Collections.Immutable;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// Control group settings from requests and limits (kubernetes, pkg/kubelet/cm/helpers_linux.go and
/// pkg/kubelet/kuberuntime/kuberuntime_container_linux.go).
/// </summary>
internal static class ResourceLimits
{
    private const long SharesPerCpu = 1024;
    private const long SharesMin = 2;
    private const long SharesMax = 262144;
    private const long Period = 100_000;
    private const long QuotaMin = 1000;

    /// <summary>A million CPUs. Larger amounts could overflow the quota.</summary>
    private const long CpuMax = 1_000_000_000;

    private static readonly Dictionary<string, string> WholeGroup = new() { ["memory.oom.group"] = "1" };

    /// <summary>
    /// Also for containers without a memory limit, as with the kubelet's NoSwap. A containerd that runs in the root
    /// group drops the limit for memory and swap together (SwapControllerAvailable), but passes this on.
    /// </summary>
    private static readonly Dictionary<string, string> WithoutSwap = new(WholeGroup) { ["memory.swap.max"] = "0" };

    /// <param name="pod">The pod, whose own limits hold for a container that has none.</param>
    /// <param name="container">One of its containers.</param>
    /// <param name="node">What pods can have of the node.</param>
    /// <param name="machine">What its kernel can enforce.</param>
    public static ContainerResources Of(
        Pod pod, Container container, IReadOnlyDictionary<string, Quantity> node, MachineSupport machine)
    {
        Quantity cpu = LimitOf(pod.Spec, container, "cpu");
        long memory = LimitOf(pod.Spec, container, "memory").Value;
        Quantity request = container.Resources.Requests?.TryGetValue("cpu", out Quantity own) == true ? own : cpu;
        return Of(request, cpu, memory) with
        {
            // Equal memory and memory+swap limits disable swap, which would let a container exceed its limit.
            MemoryAndSwapLimit = machine.LimitsSwap ? memory : 0,
            OutOfMemoryScore = OutOfMemoryScore.Of(pod, container, node.GetValueOrDefault("memory").Value),
            HugePageLimits = HugePageLimitsOf(pod.Spec, container),
            // An OOM kill takes the whole container. Cgroup v1 cannot do that, and kills one process.
            Unified = !machine.HasUnifiedCgroups ? ImmutableDictionary<string, string>.Empty
                : machine.LimitsSwap ? WithoutSwap : WholeGroup,
        };
    }

    /// <summary>For the pod's cgroup. It has a limit if the pod has one, or if every container does.</summary>
    public static ContainerResources OfPod(PodSpec spec) => Of(
        PodResources.SumRequests(spec).GetValueOrDefault("cpu"),
        LimitOf(spec, "cpu"),
        LimitOf(spec, "memory").Value);

    /// <summary>The overhead of the pod's RuntimeClass; null for none.</summary>
    public static ContainerResources? OfOverhead(PodSpec spec) => spec.Overhead is { Count: > 0 } own
        ? Of(own.GetValueOrDefault("cpu"), own.GetValueOrDefault("cpu"), own.GetValueOrDefault("memory").Value)
        : null;

    /// <summary>For all pods together. They may use processors that the machine's other programs leave idle.</summary>
    public static ContainerResources OfNode(Quantity cpu, long memoryLimit) => Of(cpu, default, memoryLimit);

    /// <summary>Zero for none.</summary>
    public static Quantity LimitOf(PodSpec spec, Container container, string resource) =>
        container.Resources.Limits?.GetValueOrDefault(resource) is { IsZero: false } own
            ? own
            : spec.Resources?.Limits?.GetValueOrDefault(resource) ?? default;

    private static Quantity LimitOf(PodSpec spec, string resource) =>
        ContainerRules.AllOf(spec).Any(container => LimitOf(spec, container, resource).IsZero)
            ? default
            : PodResources.SumLimits(spec).GetValueOrDefault(resource);

    private static ContainerResources Of(Quantity cpuRequest, Quantity cpuLimit, long memoryLimit)
    {
        long request = Math.Min(cpuRequest.MilliValue, CpuMax);
        long limit = Math.Min(cpuLimit.MilliValue, CpuMax);
        return new ContainerResources
        {
            CpuShares = Math.Clamp(request * SharesPerCpu / 1000, SharesMin, SharesMax),
            CpuQuota = limit == 0 ? 0 : Math.Max(limit * Period / 1000, QuotaMin),
            CpuPeriod = Period,
            MemoryLimit = memoryLimit,
        };
    }

    private static Dictionary<string, long> HugePageLimitsOf(PodSpec spec, Container container) =>
        (container.Resources.Limits ?? []).Keys.Union((spec.Resources?.Limits ?? []).Keys)
            .Where(static name => HugePages.SizeOf(name) is not null)
            .ToDictionary(
                static name => HugePages.KernelNameOf(HugePages.SizeOf(name)!.Value),
                name => LimitOf(spec, container, name).Value);
}
