using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Stats;

/// <summary>
/// One scrape of /metrics/cadvisor (google/cadvisor, metrics/prometheus.go). As there, a pod has series of its own
/// without a container, and the traffic of its network belongs to its sandbox.
/// </summary>
internal sealed class ContainerMetrics(AgentContext agent)
{
    /// <summary>By their columns in /proc/net/dev.</summary>
    private static readonly (int Column, string Name)[] Traffic =
    [
        (1, "receive_bytes"), (2, "receive_packets"), (3, "receive_errors"), (4, "receive_packets_dropped"),
        (9, "transmit_bytes"), (10, "transmit_packets"), (11, "transmit_errors"), (12, "transmit_packets_dropped"),
    ];

    private readonly MetricsPage _page = new();
    private readonly Dictionary<string, string> _devices = [];

    /// <exception cref="RuntimeException">The runtime does not respond.</exception>
    public async Task<string> RenderAsync(IEnumerable<Pod> pods, CancellationToken cancellation)
    {
        ILookup<string, RuntimeSandbox> sandboxes = (await agent.Runtime.ListPodSandboxAsync("", cancellation))
            .Where(static sandbox => sandbox.IsReady).ToLookup(static sandbox => sandbox.Pod.Uid);
        AddMachine();
        foreach (Pod pod in pods)
        {
            if (agent.Cgroups.UsageOf(pod) is { Exists: true } group)
            {
                AddPod(pod, group, sandboxes[pod.Metadata.Uid].FirstOrDefault());
            }
        }

        return _page.ToString();
    }

    private static string LabelsOf(Pod? pod, string group, string container = "", string image = "", string id = "") =>
        MetricsPage.LabelsOf(
            ("container", container), ("id", group), ("image", image), ("name", id),
            ("namespace", pod?.Metadata.Namespace ?? ""), ("pod", pod?.Metadata.Name ?? ""));

    private void AddMachine()
    {
        var machine = MachineUsage.Read();
        string labels = LabelsOf(null, "/");
        _page.Add("machine_cpu_cores", "Logical processors.", "", Environment.ProcessorCount);
        _page.Add("machine_memory_bytes", "Installed memory.", "", machine.Memory["MemTotal"]);
        AddCpuAndMemory(labels, machine.CpuTime.TotalSeconds, machine.UsedMemory, machine.WorkingSet);
    }

    private void AddPod(Pod pod, CgroupUsage group, RuntimeSandbox? sandbox)
    {
        AddGroup(LabelsOf(pod, group.Group), group);
        foreach (Container container in ContainerRules.AllOf(pod.Spec))
        {
            if (ContainerRules.StatusOf(pod.Status, container.Name) is { State.Running: { } running } status
                && status.ContainerID.Split("://") is [_, [_, ..] id] && group.FindContainer(id) is { } own)
            {
                string labels = LabelsOf(pod, own.Group, container.Name, status.Image, id);
                AddGroup(labels, own);
                long started = running.StartedAt?.ToUnixTimeSeconds() ?? 0;
                _page.Add("container_start_time_seconds", "Unix time of the start.", labels, started);
            }
        }

        if (sandbox is not null && group.FindContainer(sandbox.Id) is { ProcessId: > 0 and var process } paused)
        {
            AddNetwork(LabelsOf(pod, paused.Group, image: "pause", id: sandbox.Id), process);
        }
    }

    private void AddCpuAndMemory(string labels, double seconds, long memory, long workingSet)
    {
        _page.Add("container_cpu_usage_seconds_total", "CPU time used.", $"{labels},cpu=\"total\"", seconds);
        _page.Add("container_memory_usage_bytes", "Memory in use, with all caches.", labels, memory);
        _page.Add("container_memory_working_set_bytes", "Memory in use, without inactive files.", labels, workingSet);
        _page.Add(
            "container_last_seen", "Unix time of this scrape.", labels, agent.Time.GetUtcNow().ToUnixTimeSeconds());
    }

    private void AddGroup(string labels, CgroupUsage group)
    {
        AddCpuAndMemory(labels, group.CpuSeconds, group.Memory, group.WorkingSet);
        _page.Add("container_memory_rss", "Anonymous memory.", labels, group.Anonymous);
        _page.Add("container_memory_cache", "Page cache.", labels, group.Cache);
        _page.Add("container_memory_swap", "Swap in use.", labels, group.Swap);
        _page.Add("container_spec_memory_limit_bytes", "Memory limit; 0 for none.", labels, group.MemoryLimit);
        if (group.CpuLimit is ( > 0 and var quota, var period))
        {
            _page.Add("container_spec_cpu_quota", "Microseconds of CPU in a period.", labels, quota);
            _page.Add("container_spec_cpu_period", "Microseconds in a period.", labels, period);
            _page.Add("container_cpu_cfs_periods_total", "Periods in which it ran.", labels, group.Periods);
            _page.Add(
                "container_cpu_cfs_throttled_periods_total", "Throttled periods.", labels, group.ThrottledPeriods);
            _page.Add("container_cpu_cfs_throttled_seconds_total", "Throttled time.", labels, group.ThrottledSeconds);
        }

        foreach ((string device, CgroupUsage.DiskTraffic disk) in group.ReadDisks())
        {
            string own = $"{labels},{MetricsPage.LabelsOf(("device", NameOf(device)))}";
            _page.Add("container_fs_reads_total", "Reads from the device.", own, disk.Reads);
            _page.Add("container_fs_writes_total", "Writes to the device.", own, disk.Writes);
            _page.Add("container_fs_reads_bytes_total", "Bytes read.", own, disk.ReadBytes);
            _page.Add("container_fs_writes_bytes_total", "Bytes written.", own, disk.WrittenBytes);
        }
    }

    /// <summary>A pod in the host's network would otherwise repeat the link of every other pod.</summary>
    private void AddNetwork(string labels, long process)
    {
        foreach (string[] link in CgroupUsage.ReadWords($"/proc/{process}/net/dev").Skip(2)
            .Select(static line => string.Join(' ', line).Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries))
            .Where(static line => line[0] != "lo" && !Network.Cni.PodInterfaces.IsName(line[0])
                && !line[0].StartsWith("veth", StringComparison.Ordinal)))
        {
            string own = $"{labels},{MetricsPage.LabelsOf(("interface", link[0]))}";
            Array.ForEach(Traffic, each => _page.Add(
                $"container_network_{each.Name}_total",
                "Of the pod's interface.",
                own,
                CgroupUsage.NumberOf(link[each.Column])));
        }
    }

    private string NameOf(string device) => _devices.TryGetValue(device, out string? known) ? known
        : _devices[device] = CgroupUsage.ReadWords($"/sys/dev/block/{device}/uevent").SelectMany(static line => line)
            .Select(static word => word.Split('=') is ["DEVNAME", var name] ? $"/dev/{name}" : null)
            .OfType<string>().FirstOrDefault(device);
}
