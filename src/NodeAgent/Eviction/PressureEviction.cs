using Keelson.NodeAgent.Admission;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Volumes;
using Keelson.NodeAgent.Workers;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Eviction;

/// <summary>
/// Evicts pods, one at a time, while the node is short of memory, disk or process IDs, and pods that exceed their own
/// limits (kubernetes, pkg/kubelet/eviction/eviction_manager.go: synchronize).
/// </summary>
internal sealed class PressureEviction(AgentContext agent, PodWorkers workers, ImageCleanup images)
{
    private readonly NodeResources _resources = new(agent);
    private readonly EvictionThreshold[] _thresholds =
    [
        .. EvictionThreshold.ParseAll(agent.Settings.EvictionHard),
        .. EvictionThreshold.ParseSoft(agent.Settings.EvictionSoft, agent.Settings.EvictionSoftGrace),
    ];

    private readonly ThresholdTracker _history = new();
    private PodWorker? _evicting;
    private DateTimeOffset _reclaimDeadline;

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (agent.Settings.KeepsFiles || _thresholds.Length > 0)
        {
            try
            {
                await EnforceLimitsAsync(cancellation);
                if (_thresholds.Length > 0)
                {
                    await CheckAsync(cancellation);
                }

                agent.Logger.Recovered(nameof(NodeLogMessages.EvictionFailed));
            }
            catch (Exception exception) when (exception is RuntimeException or IOException)
            {
                agent.Logger.EvictionFailed(agent.NodeName, exception.Message);
            }

            await Task.Delay(agent.Settings.PressureCheckPeriod, agent.Time, cancellation);
        }
    }

    /// <summary>Evicts the pods that exceed their own storage limits.</summary>
    private async Task EnforceLimitsAsync(CancellationToken cancellation)
    {
        PodWorker[] limited =
        [
            .. workers.List().Where(static worker =>
                IsEvictable(worker) && StorageLimits.HasAny(worker.Pod.Spec) && !CriticalPods.IsCritical(worker.Pod)),
        ];
        IReadOnlyList<PodUsage> pods = limited.Length == 0 ? []
            : await _resources.ReadPodsAsync(limited.Select(static worker => worker.Pod), cancellation);
        foreach ((PodWorker worker, PodUsage usage) in limited.Zip(pods))
        {
            if (StorageLimits.FindExcess(usage) is { } message)
            {
                agent.Events.Warning(usage.Pod, "", "Evicted", message);
                agent.Metrics?.Evictions["ephemeralpodfs.limit"].Add(1);
                worker.FreeDisk();
                worker.Terminate(new PodTermination("Evicted", message) { Grace = EvictionPlan.ImmediateGrace });
            }
        }
    }

    private async Task CheckAsync(CancellationToken cancellation)
    {
        (EvictionThreshold Threshold, ResourceSignal Signal)[] met = await FindMetAsync(cancellation);
        while (Array.Exists(met, static entry => entry.Signal.Name is EvictionThreshold.NodeDisk
                or EvictionThreshold.NodeInodes)
            && await Task.Run(TryDeleteReleased, cancellation))
        {
            met = await FindMetAsync(cancellation);
        }

        agent.Pressure.Observe(
            met.Select(static entry => PressureRules.ConditionOf(entry.Signal.Name)), agent.Clock.Now);
        _history.Observe(met.Select(static entry => entry.Threshold), agent.Clock.Now);
        met = Array.FindAll(met, entry => _history.IsDue(entry.Threshold, agent.Clock.Now));
        IReadOnlyList<PodWorker> pods = workers.List();
        if (met.Length == 0 || pods.Any(IsAwaited))
        {
            return;
        }

        // Memory first: without it the node itself cannot go on.
        string resource = EvictionPlan.ResourceOf(met[0].Signal.Name);
        agent.Events.OfNode(agent.NodeName, "EvictionThresholdMet", $"Attempting to reclaim {resource}");
        if (EvictionPlan.IsOnDisk(resource)
            && await FreeDiskAsync(pods, met.Select(static entry => entry.Signal), cancellation))
        {
            return;
        }

        // No pod may matter to one disk, while one fills the other.
        int tried = EvictionPlan.IsOnDisk(resource) ? met.Length : 1;
        foreach ((EvictionThreshold threshold, ResourceSignal signal) in met.Take(tried))
        {
            if (await TryEvictAsync(pods, threshold, signal, cancellation))
            {
                return;
            }
        }
    }

    /// <summary>The data of deleted claims goes before any pod suffers. False if none would help.</summary>
    private bool TryDeleteReleased()
    {
        var released = new ReleasedDirectories(DirectoryVolume.FolderOf(agent.Settings));
        if (released.List() is not [var oldest, ..] || !released.IsOnDiskOf(agent.Settings.DataDirectory))
        {
            return false;
        }

        try
        {
            ReleasedDirectories.Delete(oldest);
        }
        catch (IOException exception)
        {
            agent.Logger.ReleasedNotTended(agent.NodeName, exception.Message);
            return false;
        }

        agent.Logger.ReleasedDeleted(oldest.Volume, "the disk is under pressure");
        return true;
    }

    /// <summary>Evicting a pod that is ending, or that the node may still reject, would free nothing.</summary>
    private static bool IsEvictable(PodWorker pod) =>
        pod is { IsAdmitted: true, HasFinished: false, IsTerminatedByNode: false };

    private bool IsAwaited(PodWorker pod) =>
        pod == _evicting && !IsReclaimed(pod) && agent.Clock.Now < _reclaimDeadline;

    private static bool IsReclaimed(PodWorker pod) => pod.HasFinished && (pod.HasFreedDisk || !pod.FreesDisk);

    /// <summary>Removes what no pod needs any more. False if there was nothing.</summary>
    private async Task<bool> FreeDiskAsync(
        IEnumerable<PodWorker> pods, IEnumerable<ResourceSignal> low, CancellationToken cancellation)
    {
        // Each pod counts once, because its cleanup may never succeed.
        PodWorker[] finished =
            [.. pods.Where(static worker => worker.HasFinished && !worker.HasFreedDisk && !worker.FreesDisk)];
        foreach (PodWorker candidate in finished)
        {
            candidate.FreeDisk();
        }

        bool mayHelp = EvictionPlan.HasImages(low, await _resources.ReadSignalsAsync(cancellation));
        return (mayHelp && await images.RemoveUnusedAsync(long.MaxValue, cancellation) > 0) || finished.Length > 0;
    }

    private async Task<(EvictionThreshold, ResourceSignal)[]> FindMetAsync(CancellationToken cancellation)
    {
        IReadOnlyList<ResourceSignal> signals = await _resources.ReadSignalsAsync(cancellation);
        return
        [
            .. from threshold in _thresholds
               from signal in signals
               where threshold.IsMet(signal)
               orderby signal.Name != EvictionThreshold.Memory
               select (threshold, signal),
        ];
    }

    private async Task<bool> TryEvictAsync(
        IReadOnlyList<PodWorker> pods,
        EvictionThreshold threshold,
        ResourceSignal signal,
        CancellationToken cancellation)
    {
        string resource = EvictionPlan.ResourceOf(signal.Name);
        IEnumerable<Pod> running = pods.Where(IsEvictable).Select(static worker => worker.Pod);
        IReadOnlyList<PodUsage> measured = await (resource == EvictionPlan.Processes
            ? _resources.ReadProcessesAsync(running, cancellation)
            : _resources.ReadPodsAsync(running, cancellation));
        IEnumerable<PodUsage> candidates = EvictionPlan.IsOnDisk(resource)
            ? EvictionPlan.WorthEvicting(measured, threshold, signal, await _resources.ReadSignalsAsync(cancellation))
            : measured;
        if (EvictionPlan.Choose(resource, candidates) is not { } chosen)
        {
            return false;
        }

        string message = EvictionPlan.Explain(chosen, threshold, signal);
        _evicting = pods.First(worker => worker.Pod.Metadata.Uid == chosen.Pod.Metadata.Uid);
        TimeSpan grace = EvictionPlan.GraceOf(chosen.Pod, threshold, agent.Settings.EvictionPodGraceMax);
        _reclaimDeadline = agent.Clock.Now + agent.Settings.ReclaimTimeout + (grace - EvictionPlan.ImmediateGrace);
        agent.Events.Warning(chosen.Pod, "", "Evicted", message);
        agent.Metrics?.Evictions[signal.Name].Add(1);
        if (EvictionPlan.IsOnDisk(resource))
        {
            _evicting.FreeDisk();
        }

        _evicting.Terminate(new PodTermination("Evicted", message) { Grace = grace, Disruption = message });
        return true;
    }
}
