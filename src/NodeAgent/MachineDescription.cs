using System.Runtime.InteropServices;
using Keelson.Base.Tasks;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Resources;

namespace Keelson.NodeAgent;

/// <summary>Describes the machine that the agent runs on.</summary>
public static class MachineDescription
{
    public const int DefaultPodsMax = 110;

    /// <summary>Memory reserved for the machine: the eviction threshold (pkg/kubelet/eviction defaults).</summary>
    private static readonly Quantity ReservedMemory = Quantity.Parse("100Mi");

    /// <param name="addresses">Reachable from the other nodes, the main one first.</param>
    public static NodeDescription Read(IReadOnlyList<string> addresses) => new()
    {
        Capacity = new Dictionary<string, Quantity>(ReadHugePages())
        {
            ["cpu"] = Quantity.Of(Environment.ProcessorCount),
            ["memory"] = Quantity.Of(MachineUsage.ReadMemory()["MemTotal"], QuantityFormat.BinarySI),
            ["ephemeral-storage"] = Quantity.Of(DiskSpace.Of("/").TotalBytes, QuantityFormat.BinarySI),
            ["pods"] = Quantity.Of(DefaultPodsMax),
        },
        Reserved = new Dictionary<string, Quantity>
        {
            ["memory"] = ReadHugePages().Values.Aggregate(ReservedMemory, Quantity.Add),
        },
        Support = ReadSupport(),
        Addresses = addresses,
        System = new NodeSystemInfo
        {
            MachineID = FirstLineOf("/etc/machine-id"),
            SystemUUID = FirstLineOf("/sys/class/dmi/id/product_uuid") is { Length: > 0 } uuid
                ? uuid : FirstLineOf("/etc/machine-id"),
            BootID = FirstLineOf("/proc/sys/kernel/random/boot_id"),
            KernelVersion = FirstLineOf("/proc/sys/kernel/osrelease"),
            OsImage = RuntimeInformation.OSDescription,
            KubeletVersion = NodeAgentHost.Version,
            OperatingSystem = "linux",
            Architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64",
        },
    };

    private static MachineSupport ReadSupport()
    {
        const string Groups = PodCgroups.DefaultMount;
        bool isUnified = File.Exists($"{Groups}/cgroup.controllers");
        return new MachineSupport
        {
            HasUnifiedCgroups = isUnified,
            LimitsSwap = isUnified
                ? SwapAccounting.IsOn(Groups, kernelHasSwap: File.Exists("/proc/swaps"))
                : File.Exists($"{Groups}/memory/memory.memsw.limit_in_bytes"),
            HasAppArmor = FirstLineOf("/sys/module/apparmor/parameters/enabled") == "Y",
            HasSELinux = File.Exists("/sys/fs/selinux/enforce"),
        };
    }

    /// <summary>By the names of their resources: "hugepages-2Mi".</summary>
    private static Dictionary<string, Quantity> ReadHugePages()
    {
        const string Sizes = "/sys/kernel/mm/hugepages";
        Dictionary<string, Quantity> pages = [];
        foreach (string folder in Directory.Exists(Sizes) ? Directory.GetDirectories(Sizes) : [])
        {
            // hugepages-2048kB
            long size = long.Parse(folder.Split('-')[^1].AsSpan()[..^2], CultureInfo.InvariantCulture) * 1024;
            _ = long.TryParse(FirstLineOf($"{folder}/nr_hugepages"), CultureInfo.InvariantCulture, out long count);
            pages[HugePages.ResourceOf(size)] = Quantity.Of(size * count, QuantityFormat.BinarySI);
        }

        return pages;
    }

    /// <summary>Empty if the file cannot be read.</summary>
    private static string FirstLineOf(string path)
    {
        try
        {
            return File.ReadLines(path).FirstOrDefault("");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
