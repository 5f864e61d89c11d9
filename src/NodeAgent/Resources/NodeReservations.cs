using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Isolation;

namespace Keelson.NodeAgent.Resources;

/// <summary>
/// What pods may not take of a machine (kubernetes, pkg/kubelet/cm/node_container_manager_linux.go).
/// </summary>
internal static class NodeReservations
{
    public const string Processes = "pid";

    private const string Disk = "ephemeral-storage";

    /// <summary>Adds the settings' reservations and the disk's eviction threshold to those of the machine.</summary>
    public static NodeDescription AddTo(NodeDescription node, NodeSettings settings)
    {
        Dictionary<string, Quantity> reserved = new(node.Reserved);
        foreach (EvictionThreshold threshold in EvictionThreshold.ParseAll(settings.EvictionHard)
            .Where(static threshold => threshold.Signal == EvictionThreshold.NodeDisk))
        {
            // The API server would refuse a node with less than nothing allocatable.
            Quantity capacity = node.Capacity.GetValueOrDefault(Disk);
            Quantity amount = threshold.Of(capacity.Value);
            reserved.TryAdd(Disk, amount > capacity ? capacity : amount);
        }

        foreach ((string name, Quantity amount) in settings.Reserved)
        {
            reserved[name] = reserved.TryGetValue(name, out Quantity other) ? other + amount : amount;
        }

        return node with { Reserved = reserved };
    }

    /// <summary>Limits the control group around all pods, so that the kernel keeps the reservations free.</summary>
    /// <exception cref="IOException">The kernel or systemd refuses the limits.</exception>
    public static Task EnforceAsync(
        NodeDescription node, NodeSettings settings, PodCgroups groups, CancellationToken cancellation)
    {
        IReadOnlyDictionary<string, Quantity> reserved = settings.Reserved;
        long Rest(string name, long all) => reserved.TryGetValue(name, out Quantity kept) ? all - kept.Value : 0;
        return reserved.Count == 0 ? Task.CompletedTask : groups.LimitAllAsync(
            ResourceLimits.OfNode(
                node.Capacity["cpu"] - reserved.GetValueOrDefault("cpu"),
                Rest("memory", node.Capacity["memory"].Value)),
            Rest(Processes, MachineUsage.ReadProcesses().Max),
            cancellation);
    }
}
