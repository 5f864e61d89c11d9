using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Isolation;

/// <summary>
/// The cgroup of each pod, with the pod's limits. Pods are grouped by QoS class (kubernetes,
/// pkg/kubelet/cm/pod_container_manager_linux.go).
/// </summary>
/// <param name="root">The group around all pods; empty to leave groups to the runtime.</param>
/// <param name="machine">Has the cgroup version.</param>
/// <param name="systemd">
/// Null for the driver cgroupfs. systemd must know the values, or it resets them at its next reload. The files are
/// written too, because it applies them later and reports no refusal of the kernel.
/// </param>
/// <param name="mount">Where the kernel shows them.</param>
internal sealed class PodCgroups(
    string root, MachineSupport machine, ISlices? systemd, string mount = PodCgroups.DefaultMount)
{
    public const string DefaultMount = "/sys/fs/cgroup";

    private const string Burstable = "burstable";
    private const string BestEffort = "besteffort";

    /// <summary>A class' weight must be that of the latest change among its pods.</summary>
    private static readonly SemaphoreSlim ClassLock = new(1);

    private readonly CgroupFiles _files = new(mount, machine.HasUnifiedCgroups);

    /// <summary>Whether pods get limits as a whole.</summary>
    public bool SetsLimits => root.Length > 0;

    /// <inheritdoc cref="NodeSettings.PodProcessesMax"/>
    public long PodProcessesMax { get; init; }

    private string[] Classes => SetsLimits ? ["", Burstable, BestEffort] : [];

    /// <summary>The name of a pod's group for the runtime; empty for its own choice.</summary>
    public string NameOf(Pod pod) => SetsLimits ? GroupOf(ClassOf(pod), pod.Metadata.Uid) : "";

    /// <summary>Makes the pod's group if it is missing, and gives it these limits.</summary>
    /// <exception cref="IOException">The kernel or systemd refuses them.</exception>
    public async Task LimitAsync(Pod pod, ContainerResources limits, CancellationToken cancellation)
    {
        if (SetsLimits)
        {
            await SetAsync(NameOf(pod), _files.WeightOf(limits.CpuShares), limits, PodProcessesMax, cancellation);
            await SetClassWeightAsync(ClassOf(pod), cancellation);
        }
    }

    /// <summary>Sets the limits of the group around all pods.</summary>
    /// <param name="processesMax">0 for any number.</param>
    /// <exception cref="IOException">The kernel or systemd refuses the limits.</exception>
    public Task LimitAllAsync(ContainerResources limits, long processesMax, CancellationToken cancellation) =>
        SetsLimits
            ? SetAsync(GroupOf(""), _files.WeightOf(limits.CpuShares), limits, processesMax, cancellation)
            : Task.CompletedTask;

    /// <summary>Null if the pod has no group of its own.</summary>
    public CgroupUsage? UsageOf(Pod pod) => SetsLimits ? new(mount, machine.HasUnifiedCgroups, NameOf(pod)) : null;

    /// <summary>That of the group around all pods; null if there is none.</summary>
    public CgroupUsage? UsageOfAll() => SetsLimits ? new(mount, machine.HasUnifiedCgroups, GroupOf("")) : null;

    /// <summary>Counts the pod's processes and threads. Zero if the pod has no group of its own.</summary>
    public long CountProcesses(Pod pod) => SetsLimits ? _files.CountProcesses(NameOf(pod)) : 0;

    /// <summary>Runtimes remove the groups of containers, and leave the one around them.</summary>
    /// <exception cref="IOException">A process is still in one, or systemd does not respond.</exception>
    public async Task RemoveAsync(IEnumerable<string> podUids, CancellationToken cancellation)
    {
        bool isChanged = false;
        foreach (string group in podUids.SelectMany(GroupsOf))
        {
            if (systemd is not null)
            {
                await systemd.StopAsync(Path.GetFileName(group), cancellation);
            }

            _files.Remove(group);
            isChanged = true;
        }

        if (isChanged)
        {
            await SetClassWeightAsync(Burstable, cancellation);
        }
    }

    /// <summary>Removes the group around all pods with all in it, unless one still has a process.</summary>
    /// <exception cref="IOException">systemd does not respond.</exception>
    public async Task RemoveRootAsync()
    {
        if (SetsLimits && GroupOf("") is var group && _files.Exists(group) && !_files.HasProcesses(group))
        {
            if (systemd is not null)
            {
                await systemd.StopAsync(Path.GetFileName(group), CancellationToken.None);
            }

            _files.Remove(group);
        }
    }

    /// <summary>For callers that cannot wait for systemd. Its slices are left to the next agent.</summary>
    /// <exception cref="IOException">A process is still in it.</exception>
    public void RemoveUnlessSlice(string podUid) =>
        GroupsOf(podUid).Where(_ => systemd is null).ToList().ForEach(_files.Remove);

    /// <summary>The UIDs of the pods whose slices have no processes. Earlier releases stopped no slices.</summary>
    public IEnumerable<string> FindEmptySlices() =>
        from quality in systemd is null ? [] : Classes
        let prefix = $"{Path.GetFileNameWithoutExtension(GroupOf(quality))}-pod"
        from name in _files.ChildrenOf(GroupOf(quality))
        where name.StartsWith(prefix, StringComparison.Ordinal) && !_files.HasProcesses($"{GroupOf(quality)}/{name}")
        select Path.GetFileNameWithoutExtension(name)[prefix.Length..].Replace('_', '-');

    private static string ClassOf(Pod pod) => pod.Status.QosClass switch
    {
        "Guaranteed" => "",
        "Burstable" => Burstable,
        _ => BestEffort,
    };

    /// <summary>/a/b is /a.slice/a-b.slice (systemd.slice(5)).</summary>
    private static string SliceOf(string path)
    {
        string[] names = path.Replace('-', '_').Split('/', StringSplitOptions.RemoveEmptyEntries);
        return string.Concat(names.Select((_, index) => $"/{string.Join('-', names[..(index + 1)])}.slice"));
    }

    private IEnumerable<string> GroupsOf(string podUid) =>
        Classes.Select(quality => GroupOf(quality, podUid)).Where(_files.Exists);

    private string GroupOf(string quality, string? podUid = null)
    {
        string path = Path.Join(root, quality, podUid is null ? "" : PathSegment.Of($"pod{podUid}").Text);
        return systemd is null ? path : SliceOf(path);
    }

    private async Task SetAsync(
        string group, long weight, ContainerResources? limits, long processesMax, CancellationToken cancellation)
    {
        if (systemd is not null)
        {
            await systemd.SetAsync(Path.GetFileName(group), PropertiesOf(weight, limits, processesMax), cancellation);
        }

        _files.WriteWeight(group, weight);
        if (limits is not null)
        {
            _files.WriteLimits(group, limits);
        }

        if (processesMax > 0)
        {
            _files.WriteProcessLimit(group, processesMax);
        }
    }

    /// <summary>The limits as the properties of systemd.resource-control(5).</summary>
    private Dictionary<string, ulong> PropertiesOf(long weight, ContainerResources? limits, long processesMax)
    {
        static ulong Limit(long amount) => amount > 0 ? (ulong)amount : ulong.MaxValue;
        bool isUnified = machine.HasUnifiedCgroups;
        Dictionary<string, ulong> properties = new() { [isUnified ? "CPUWeight" : "CPUShares"] = (ulong)weight };
        if (limits is not null)
        {
            // systemd keeps whole percents over a reload. Rounding down would give a pod less than its containers.
            long percent = ((limits.CpuQuota * 100) + limits.CpuPeriod - 1) / limits.CpuPeriod;
            properties["CPUQuotaPerSecUSec"] = Limit(percent * 10_000);
            properties[isUnified ? "MemoryMax" : "MemoryLimit"] = Limit(limits.MemoryLimit);
        }

        if (processesMax > 0)
        {
            properties["TasksMax"] = (ulong)processesMax;
        }

        return properties;
    }

    /// <summary>
    /// Sets the CPU weight with which a QoS class competes with each guaranteed pod: the sum of its pods' weights for
    /// Burstable, the minimum for BestEffort.
    /// </summary>
    private async Task SetClassWeightAsync(string quality, CancellationToken cancellation)
    {
        string group = GroupOf(quality);
        if (quality.Length == 0 || !_files.Exists(group))
        {
            return;
        }

        await ClassLock.WaitAsync(cancellation);
        try
        {
            long sum = quality == BestEffort ? 0
                : _files.ChildrenOf(group).Sum(pod => _files.ReadWeight($"{group}/{pod}"));
            await SetAsync(group, _files.ClampWeight(sum), limits: null, processesMax: 0, cancellation);
        }
        finally
        {
            ClassLock.Release();
        }
    }
}
