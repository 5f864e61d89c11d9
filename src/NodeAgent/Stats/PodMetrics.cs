using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Volumes;
using Keelson.NodeAgent.Workers;

namespace Keelson.NodeAgent.Stats;

/// <summary>The kubelet's series about pods, probes and volumes, which are read at each scrape.</summary>
internal sealed class PodMetrics(AgentContext agent, PodWorkers workers)
{
    /// <summary>The server of a network volume may hang, and the other series must not wait for it.</summary>
    private static readonly TimeSpan VolumeTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    /// <summary>
    /// The measurements of volumes, by path. A measurement that hangs is not begun again, so it blocks only one thread.
    /// </summary>
    private Dictionary<string, Task<VolumeSpace?>> _readings = [];

    /// <exception cref="RuntimeException">The runtime does not respond.</exception>
    public async Task<string> RenderAsync(CancellationToken cancellation)
    {
        var page = new MetricsPage();
        page.Add("kubelet_node_name", "Always 1.", MetricsPage.LabelsOf(("node", agent.NodeName)), 1);
        int pods = (await agent.Runtime.ListPodSandboxAsync("", cancellation)).Count(static sandbox => sandbox.IsReady);
        page.Add("kubelet_running_pods", "Pods with a running sandbox.", "", pods);
        IReadOnlyList<RuntimeContainer> containers = await agent.Runtime.ListContainersAsync("", cancellation);
        foreach (ContainerRunState state in Enum.GetValues<ContainerRunState>())
        {
            string labels = MetricsPage.LabelsOf(("container_state", $"{state}".ToLowerInvariant()));
            int count = containers.Count(container => container.State == state);
            page.Add("kubelet_running_containers", "Containers by state.", labels, count);
        }

        (Pod Pod, Volume Source, string? Path)[] volumes =
        [
            .. from worker in workers.List()
               where !worker.HasFinished
               from volume in worker.Pod.Spec.Volumes ?? []
               select (worker.Pod, volume, worker.VolumeRoots.GetValueOrDefault(volume.Name)?.Path),
        ];
        AddCounts(page, "desired_state_of_world", volumes.Select(static each => each.Source));
        AddCounts(page, "actual_state_of_world", from each in volumes where each.Path is not null select each.Source);
        await AddClaimsAsync(page, volumes);
        return page.ToString();
    }

    public string RenderProbes()
    {
        var page = new MetricsPage();
        foreach (Pod pod in workers.List().Select(static worker => worker.Pod))
        {
            foreach ((NodeMetrics.ProbeSeries probe, long count) in
                agent.Metrics?.Probes.GetValueOrDefault(pod.Metadata.Uid) ?? [])
            {
                string labels = MetricsPage.LabelsOf(
                    ("container", probe.Container), ("namespace", pod.Metadata.Namespace), ("pod", pod.Metadata.Name),
                    ("pod_uid", pod.Metadata.Uid), ("probe_type", probe.Type), ("result", probe.Result));
                page.Add("prober_probe_total", "Probes by their result.", labels, count);
            }
        }

        return page.ToString();
    }

    private static void AddCounts(MetricsPage page, string state, IEnumerable<Volume> volumes)
    {
        foreach ((string plugin, int count) in volumes.CountBy(NodeMetrics.PluginOf))
        {
            string labels = MetricsPage.LabelsOf(("plugin_name", plugin), ("state", state));
            page.Add("volume_manager_total_volumes", "Volumes that are wanted, and ready.", labels, count);
        }
    }

    /// <summary>
    /// The space of the volume's whole file system, as for a kubelet's local volumes. Null for a block device.
    /// </summary>
    private static VolumeSpace? Measure(string path)
    {
        try
        {
            var disk = new DriveInfo(path);
            (long free, long all) = NativeFiles.InodesOf(path);
            return Directory.Exists(path)
                ? new(disk.TotalSize, disk.AvailableFreeSpace, disk.TotalSize - disk.TotalFreeSpace, all, free)
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private async Task AddClaimsAsync(MetricsPage page, (Pod Pod, Volume Source, string? Path)[] volumes)
    {
        (string Labels, string Path)[] claims =
        [
            .. (from each in volumes
                let claim = PodVolume.ClaimNameOf(each.Pod, each.Source)
                where claim is not null && !string.IsNullOrEmpty(each.Path)
                let space = each.Pod.Metadata.Namespace
                select (MetricsPage.LabelsOf(("namespace", space), ("persistentvolumeclaim", claim)),
                    each.Path)).DistinctBy(static claim => claim.Item1),
        ];
        Dictionary<string, Task<VolumeSpace?>> readings = StartReadings(claims.Select(static claim => claim.Path));
        await Task.WhenAny(Task.WhenAll(readings.Values).WaitAsync(VolumeTimeout, agent.Time));
        foreach ((string labels, string path) in claims)
        {
            if (readings[path].IsCompleted && await readings[path] is { } space)
            {
                space.AddTo(page, labels);
            }
        }
    }

    private Dictionary<string, Task<VolumeSpace?>> StartReadings(IEnumerable<string> paths)
    {
        lock (_lock)
        {
            return _readings = paths.Distinct().ToDictionary(
                static path => path,
                path => _readings.GetValueOrDefault(path) is { IsCompleted: false } hanging
                    ? hanging : Task.Run(() => Measure(path)));
        }
    }

    private sealed record VolumeSpace(long Capacity, long Available, long Used, long Inodes, long FreeInodes)
    {
        public void AddTo(MetricsPage page, string labels)
        {
            page.Add("kubelet_volume_stats_capacity_bytes", "Size of the volume.", labels, Capacity);
            page.Add("kubelet_volume_stats_available_bytes", "Space left in the volume.", labels, Available);
            page.Add("kubelet_volume_stats_used_bytes", "Space used in the volume.", labels, Used);
            page.Add("kubelet_volume_stats_inodes", "Inodes of the volume.", labels, Inodes);
            page.Add("kubelet_volume_stats_inodes_free", "Inodes left in the volume.", labels, FreeInodes);
            page.Add("kubelet_volume_stats_inodes_used", "Inodes used in the volume.", labels, Inodes - FreeInodes);
        }
    }
}
