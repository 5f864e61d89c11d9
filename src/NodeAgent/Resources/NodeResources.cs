using Keelson.Base.Tasks;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Resources;

/// <summary>Measures what the node has left, and what its pods take.</summary>
internal sealed class NodeResources(AgentContext agent)
{
    public async Task<IReadOnlyList<ResourceSignal>> ReadSignalsAsync(CancellationToken cancellation)
    {
        string data = agent.Settings.DataDirectory;
        List<ResourceSignal> signals =
        [
            ReadMemory(), ReadProcesses(), ReadDisk(EvictionThreshold.NodeDisk, data),
            ReadInodes(EvictionThreshold.NodeInodes, data),
        ];
        if (await agent.Runtime.ImageFolderAsync(cancellation) is { Length: > 0 } images && Directory.Exists(images))
        {
            signals.Add(ReadDisk(EvictionThreshold.ImageDisk, images));
            signals.Add(ReadInodes(EvictionThreshold.ImageInodes, images));
        }

        // btrfs has no fixed number of inodes, and reports none.
        return signals.FindAll(static signal => signal.Capacity > 0);
    }

    public async Task<IReadOnlyList<PodUsage>> ReadPodsAsync(IEnumerable<Pod> pods, CancellationToken cancellation) =>
        [.. (await ReadContainersAsync(pods, cancellation)).Select(AddFiles)];

    /// <summary>Without the files of volumes and logs, which may take long to measure.</summary>
    public async Task<IReadOnlyList<PodUsage>> ReadProcessesAsync(
        IEnumerable<Pod> pods, CancellationToken cancellation) =>
    [
        .. from usage in await ReadContainersAsync(pods, cancellation)
           select usage with { Processes = agent.Cgroups.CountProcesses(usage.Pod) },
    ];

    /// <summary>Without the files of volumes and logs.</summary>
    public async Task<IReadOnlyList<PodUsage>> ReadContainersAsync(
        IEnumerable<Pod> pods, CancellationToken cancellation)
    {
        ILookup<string, ContainerUsage> usage =
            (await agent.Runtime.ListUsageAsync(cancellation)).ToLookup(static usage => usage.PodUid);
        return [.. pods.Select(pod => new PodUsage(pod, [.. usage[pod.Metadata.Uid]]))];
    }

    public static ResourceSignal ReadDisk(string signal, string folder)
    {
        var disk = DiskSpace.Of(folder);
        return new ResourceSignal(signal, disk.FreeBytes, disk.TotalBytes);
    }

    private static ResourceSignal ReadMemory()
    {
        Dictionary<string, long> lines = MachineUsage.ReadMemory();
        return new ResourceSignal(EvictionThreshold.Memory, lines["MemAvailable"], lines["MemTotal"]);
    }

    private static ResourceSignal ReadInodes(string signal, string folder)
    {
        (long free, long all) = NativeFiles.InodesOf(folder);
        return new ResourceSignal(signal, free, all);
    }

    private static ResourceSignal ReadProcesses()
    {
        (long count, long max) = MachineUsage.ReadProcesses();
        return new ResourceSignal(EvictionThreshold.Processes, max - count, max);
    }

    private PodUsage AddFiles(PodUsage usage)
    {
        var folder = new PodFolder(agent.Settings.DataDirectory, usage.Pod.Metadata.Uid);
        string logs = SandboxConfigs.LogFolderOf(usage.Pod, agent.Settings);
        var volumes = (usage.Pod.Spec.Volumes ?? []).Where(static volume => volume.EmptyDir is { Medium: "" })
            .ToDictionary(static volume => volume.Name, volume => DiskUsage.Of(folder.VolumeOf(volume.Name)));
        var containers = ContainerRules.AllOf(usage.Pod.Spec).ToDictionary(
            static container => container.Name, container => DiskUsage.Of(PathSegment.Of(container.Name).In(logs)));
        return usage with
        {
            Volumes = volumes.ToDictionary(static pair => pair.Key, static pair => pair.Value.Bytes),
            Logs = containers.ToDictionary(static pair => pair.Key, static pair => pair.Value.Bytes),
            FileInodes = volumes.Values.Concat(containers.Values).Sum(static used => used.Inodes),
        };
    }
}
