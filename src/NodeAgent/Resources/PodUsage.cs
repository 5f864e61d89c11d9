using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Resources;

/// <summary>A pod and what it takes of the node.</summary>
/// <param name="Containers">The usage of each container that runs.</param>
internal sealed record PodUsage(Pod Pod, IReadOnlyList<ContainerUsage> Containers)
{
    /// <summary>Bytes in each volume on the disk that ends with the pod.</summary>
    public IReadOnlyDictionary<string, long> Volumes { get; init; } = new Dictionary<string, long>();

    /// <summary>Bytes in the logs of each container.</summary>
    public IReadOnlyDictionary<string, long> Logs { get; init; } = new Dictionary<string, long>();

    /// <summary>The inodes that the volumes and logs use.</summary>
    public long FileInodes { get; init; }

    public long Processes { get; init; }

    public long Of(string resource) => resource switch
    {
        "memory" => Containers.Sum(static usage => usage.Memory),
        "inodes" => Containers.Sum(static usage => usage.Inodes) + FileInodes,
        "pids" => Processes,
        _ => Containers.Sum(static usage => usage.Disk) + Volumes.Values.Sum() + Logs.Values.Sum(),
    };
}
