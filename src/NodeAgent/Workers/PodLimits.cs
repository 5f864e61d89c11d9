using Keelson.Client.Metrics;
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
    /// limits or a limit of processes: each of its containers has its own.
    /// </summary>
    /// <exception cref="ConfigException">The pod has limits of its own, and they cannot be set.</exception>
    public async Task FollowAsync(Pod pod, CancellationToken cancellation)
    {
        bool hasLimits = pod.Spec.Resources?.Limits is { Count: > 0 };
        bool isNeeded = agent.Settings.KeepsFiles && (hasLimits || agent.Settings.PodProcessesMax > 0);
        if (isNeeded && !agent.Cgroups.SetsLimits)
        {
            throw new ConfigException($"this node cannot enforce {(hasLimits ? "spec.resources" : "its PID limit")}: "
                + "its agent does not manage control groups, which needs root");
        }

        if (await TryFollowAsync(pod, cancellation) is { } error && isNeeded)
        {
            throw new ConfigException($"failed to limit the pod's control group: {error}");
        }
    }

    /// <summary>Logs a failure, and returns its reason; null for success.</summary>
    public async Task<string?> TryFollowAsync(Pod pod, CancellationToken cancellation)
    {
        try
        {
            await SetAsync(pod, ResourceLimits.OfPod(pod.Spec), cancellation);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            agent.Logger.PodLimitsFailed(PodIdentity.Of(pod).ToString(), exception.Message);
            return exception.Message;
        }
    }

    /// <summary>A group without processes may be gone, and the runtime would make it without limits.</summary>
    public void Forget() => _written = null;

    /// <exception cref="IOException">The kernel refuses the limits.</exception>
    public async Task SetAsync(Pod pod, ContainerResources limits, CancellationToken cancellation)
    {
        (long, long, long) wanted = (limits.CpuShares, limits.CpuQuota, limits.MemoryLimit);
        if (_written != wanted)
        {
            (string operation, long start) = (_written is null ? "create" : "update", agent.Time.GetTimestamp());
            Forget();
            await agent.Cgroups.LimitAsync(pod, limits, cancellation);
            agent.Metrics?.CgroupWrites[operation].Record(agent.Time.GetElapsedTime(start));
            _written = wanted;
        }
    }
}
