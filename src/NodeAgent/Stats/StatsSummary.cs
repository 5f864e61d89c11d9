using System.Text.Json.Nodes;
using Keelson.NodeAgent.Eviction;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Stats;

/// <summary>The page /stats/summary (k8s.io/kubelet, pkg/apis/stats/v1alpha1/types.go).</summary>
internal sealed class StatsSummary(NodeUsage usage)
{
    private const double NanoCores = 1e9;

    public string ToJson() => new JsonObject
    {
        ["node"] = OfNode(),
        ["pods"] = new JsonArray([.. usage.Pods.Select(OfPod)]),
    }.ToJsonString();

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z";

    private JsonObject OfNode()
    {
        MachineUsage machine = usage.Machine;
        return new JsonObject
        {
            ["nodeName"] = usage.Name,
            ["startTime"] = Text(machine.StartedAt),
            ["cpu"] = Cpu(usage.Cores[usage.Name], machine.CpuTime.Ticks),
            ["memory"] = Numbers(
                ("availableBytes", machine.Memory["MemTotal"] - machine.WorkingSet),
                ("usageBytes", machine.UsedMemory),
                ("workingSetBytes", machine.WorkingSet),
                ("rssBytes", machine.Memory["AnonPages"])),
            ["swap"] = Numbers(
                ("swapAvailableBytes", machine.Memory["SwapFree"]), ("swapUsageBytes", machine.UsedSwap)),
            ["fs"] = Disk(EvictionThreshold.NodeDisk),
            ["runtime"] = new JsonObject { ["imageFs"] = Disk(EvictionThreshold.ImageDisk) },
        };
    }

    private JsonObject OfPod(PodUsage pod)
    {
        JsonObject json = OfAll(pod.Containers);
        json["podRef"] = new JsonObject
        {
            ["name"] = pod.Pod.Metadata.Name,
            ["namespace"] = pod.Pod.Metadata.Namespace,
            ["uid"] = pod.Pod.Metadata.Uid,
        };
        json["startTime"] = Text(pod.Pod.Status.StartTime ?? usage.Time);
        json["containers"] = new JsonArray([.. pod.Containers.Select(usage => OfContainer(pod, usage))]);
        json["volume"] = new JsonArray([.. pod.Volumes.Select(pair => OfVolume(pair.Key, pair.Value))]);
        json["ephemeral-storage"] = Disk(EvictionThreshold.NodeDisk, pod.Of(EvictionPlan.Disk));
        return json;
    }

    private JsonObject OfContainer(PodUsage pod, ContainerUsage container)
    {
        JsonObject json = OfAll([container]);
        json["name"] = container.Name;
        json["startTime"] = Text(usage.StartOf(pod.Pod, container));
        json["rootfs"] = Disk(EvictionThreshold.ImageDisk, container.Disk);
        json["logs"] = Disk(EvictionThreshold.NodeDisk, pod.Logs.GetValueOrDefault(container.Name));
        return json;
    }

    private JsonObject OfVolume(string name, long bytes)
    {
        JsonObject json = Disk(EvictionThreshold.NodeDisk, bytes) ?? [];
        json["name"] = name;
        return json;
    }

    private JsonObject OfAll(IReadOnlyList<ContainerUsage> all) => new()
    {
        ["cpu"] = Cpu(all.Sum(container => usage.Cores[container.Id]), all.Sum(static usage => usage.CpuTime.Ticks)),
        ["memory"] = Numbers(
            ("usageBytes", all.Sum(static usage => usage.MemoryWithCaches)),
            ("workingSetBytes", all.Sum(static usage => usage.Memory)),
            ("rssBytes", all.Sum(static usage => usage.ResidentMemory))),
        ["swap"] = Numbers(("swapUsageBytes", all.Sum(static usage => usage.Swap))),
    };

    private JsonObject Cpu(double cores, long ticks)
    {
        JsonObject json = Numbers(("usageNanoCores", (long)(cores * NanoCores)));
        // On a large machine, this wraps around in a few years, as the kernel's counter does.
        json["usageCoreNanoSeconds"] = unchecked((ulong)ticks * TimeSpan.NanosecondsPerTick);
        return json;
    }

    /// <summary>
    /// Null if the disk was not measured. Without <paramref name="used"/>, reports all that is used of the disk.
    /// </summary>
    private JsonObject? Disk(string signal, long? used = null) =>
        usage.Disks.FirstOrDefault(disk => disk.Name == signal) is not { Capacity: > 0 } disk ? null : Numbers(
            ("availableBytes", disk.Available),
            ("capacityBytes", disk.Capacity),
            ("usedBytes", used ?? (disk.Capacity - disk.Available)));

    private JsonObject Numbers(params ReadOnlySpan<(string Name, long Value)> numbers)
    {
        var json = new JsonObject { ["time"] = Text(usage.Time) };
        foreach ((string name, long value) in numbers)
        {
            json[name] = value;
        }

        return json;
    }
}
