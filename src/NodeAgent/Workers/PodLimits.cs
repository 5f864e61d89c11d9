using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Workers;

/// <summary>The limits of one pod's control group.</summary>
internal sealed class PodLimits(AgentContext agent)
{
    /// <summary>What the group has; null if that is not known.</summary>
    private (long CpuShares, long CpuQuota, long Memory)? _written;

    /// <summary>
    /// Applies the spec's limits to the cgroup if they differ. A failure is tolerated for a pod without pod-level
    /// limits: each of its containers has its own.
    /// </summary>
    /// <exception cref="ConfigException">The pod has limits of its own, and they cannot be set.</exception>
    public void Follow(Pod pod)
    {
        bool isNeeded = agent.Settings.KeepsFiles && pod.Spec.Resources?.Limits is { Count: > 0 };
        if (isNeeded && !agent.Cgroups.SetsLimits)
        {
            throw new ConfigException("this node cannot enforce spec.resources: its agent does not manage control "
                + "groups, which needs root and the runtime's driver cgroupfs");
        }

        try
        {
            Set(pod, ResourceLimits.OfPod(pod.Spec));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            agent.Logger.PodLimitsFailed(PodIdentity.Of(pod).ToString(), exception.Message);
            if (isNeeded)
            {
                throw new ConfigException($"failed to limit the pod's control group: {exception.Message}");
            }
        }
    }

    /// <summary>A group without processes may be gone, and the runtime would make it without limits.</summary>
    public void Forget() => _written = null;

    /// <exception cref="IOException">The kernel refuses them.</exception>
    public void Set(Pod pod, ContainerResources limits)
    {
        (long, long, long) wanted = (limits.CpuShares, limits.CpuQuota, limits.MemoryLimit);
        if (_written != wanted)
        {
            Forget();
            agent.Cgroups.Limit(pod, limits);
            _written = wanted;
        }
    }
}
