using Keelson.Base;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Changes the limits of running containers and of their pod (kubernetes,
/// pkg/kubelet/kuberuntime/kuberuntime_manager.go: doPodResizeAction).
/// </summary>
internal sealed class ContainerResize(
    AgentContext agent, PodLimits limits, Action<Func<PodWorkerState, PodWorkerState>> remember)
{
    public async Task RunAsync(PodSituation now, IReadOnlyList<Container> containers, CancellationToken cancellation)
    {
        StartError? error = null;
        try
        {
            await CheckMemoryAsync(now, containers, cancellation);
            // No container may have more than its pod at any moment, and some may grow while others shrink.
            ContainerResources whole = ResourceLimits.OfPod(now.Spec);
            await limits.SetAsync(now.Pod, whole with { CpuQuota = 0, MemoryLimit = 0 }, cancellation);
            foreach (Container container in containers)
            {
                await ResizeAsync(now, container, cancellation);
            }

            await limits.SetAsync(now.Pod, whole, cancellation);
            remember(state => state with { AppliedToPod = now.Spec.Resources ?? Allocation.None });
        }
        catch (Exception exception)
            when (exception is RuntimeException or ConfigException or IOException or UnauthorizedAccessException)
        {
            error = new StartError("Error", exception.Message, agent.Clock.Now + RetryDelays.AfterLastingFailure);
        }

        remember(state => state with { Resize = state.Resize with { Error = error } });
    }

    private async Task ResizeAsync(PodSituation now, Container container, CancellationToken cancellation)
    {
        AppliedSpec applied = now.AppliedTo(container.Name)!;
        await agent.Runtime.UpdateContainerResourcesAsync(
            applied.ContainerId, ResourceLimits.Of(now.Pod, container, agent.Allocatable, agent.Machine), cancellation);
        remember(state => state.With(
            container.Name, state => state with { Applied = applied with { Resources = container.Resources } }));
    }

    /// <summary>The kernel would end a container whose new limit is below what it uses.</summary>
    private async Task CheckMemoryAsync(
        PodSituation now, IReadOnlyList<Container> containers, CancellationToken cancellation)
    {
        IReadOnlyList<ContainerUsage> usage = await agent.Runtime.ListUsageAsync(cancellation);
        long whole = now.Spec.Resources?.Limits?.GetValueOrDefault("memory").Value ?? 0;
        long sum = usage.Where(each => now.Runtime.Containers.Any(own => own.IsRunning && own.Id == each.Id))
            .Sum(static each => each.Memory);
        if (whole > 0 && sum >= whole && whole != now.State.AppliedToPod?.Limits?.GetValueOrDefault("memory").Value)
        {
            throw new ConfigException(string.Create(
                CultureInfo.InvariantCulture,
                $"cannot decrease memory limits: attempting to set pod memory limit ({whole}) below current usage "
                + $"({sum})"));
        }

        foreach (Container container in containers)
        {
            AppliedSpec applied = now.AppliedTo(container.Name)!;
            long limit = ResourceLimits.LimitOf(now.Spec, container, "memory").Value;
            long before = applied.Resources.Limits?.GetValueOrDefault("memory").Value ?? 0;
            long used = usage.FirstOrDefault(usage => usage.Id == applied.ContainerId)?.Memory ?? 0;
            if (limit > 0 && (before == 0 || limit < before) && used >= limit)
            {
                throw new ConfigException(string.Create(
                    CultureInfo.InvariantCulture,
                    $"cannot decrease memory limits: attempting to set container \"{container.Name}\" memory limit "
                    + $"({limit}) below current usage ({used})"));
            }
        }
    }
}
