using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Isolation;

/// <summary>
/// The cgroup of each pod, with the pod's limits. Pods are grouped by QoS class (kubernetes,
/// pkg/kubelet/cm/pod_container_manager_linux.go; the kernel's admin-guide/cgroup-v2.rst).
/// </summary>
/// <param name="root">The group around all pods; empty to leave groups to the runtime.</param>
/// <param name="machine">Has the cgroup version.</param>
/// <param name="runtime">Says whether systemd owns the groups. Then they are named here, but get no limits.</param>
/// <param name="mount">Where the kernel shows them.</param>
internal sealed class PodCgroups(
    string root, MachineSupport machine, RuntimeSupport runtime, string mount = PodCgroups.DefaultMount)
{
    public const string DefaultMount = "/sys/fs/cgroup";

    private const string Burstable = "burstable";
    private const string BestEffort = "besteffort";

    private readonly Lock _gate = new();

    /// <summary>Whether pods get limits as a whole.</summary>
    public bool SetsLimits => root.Length > 0 && !runtime.UsesSystemd;

    private string WeightFile => machine.HasUnifiedCgroups ? "cpu.weight" : "cpu.shares";

    /// <summary>The name of a pod's group for the runtime; empty for its own choice.</summary>
    public string NameOf(Pod pod)
    {
        string path = Path.Join(root, ClassOf(pod), $"pod{pod.Metadata.Uid}");
        return root.Length == 0 ? "" : runtime.UsesSystemd ? SliceOf(path) : path;
    }

    /// <summary>Makes the pod's group if it is missing, and gives it these limits.</summary>
    /// <exception cref="IOException">The kernel refuses them.</exception>
    public void Limit(Pod pod, ContainerResources limits)
    {
        if (!SetsLimits)
        {
            return;
        }

        lock (_gate)
        {
            string group = NameOf(pod);
            Make(group);
            Write("cpu", group, WeightFile, WeightOf(limits.CpuShares));
            WriteLimits(group, limits);
            SetClassWeight(ClassOf(pod));
        }
    }

    /// <summary>Runtimes remove the groups of containers, and leave the one around them in every hierarchy.</summary>
    /// <exception cref="IOException">A process is still in it.</exception>
    public void Remove(string podUid)
    {
        if (!SetsLimits)
        {
            return;
        }

        lock (_gate)
        {
            string[] hierarchies = machine.HasUnifiedCgroups ? [mount] : Directory.GetDirectories(mount);
            foreach (string folder in hierarchies.SelectMany(
                static _ => (string[])["", Burstable, BestEffort],
                (hierarchy, quality) => Path.Join(hierarchy, root, quality, $"pod{podUid}")).Where(Directory.Exists))
            {
                RemoveTree(folder);
            }

            SetClassWeight(Burstable);
        }
    }

    /// <summary>An interrupted start also leaves its container's cgroup. Removing a cgroup removes its files.</summary>
    private static void RemoveTree(string group)
    {
        Array.ForEach(Directory.GetDirectories(group), RemoveTree);
        Directory.Delete(group);
    }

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

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Version 2 has weights from 1 to 10,000 for shares from 2 to 262,144.</summary>
    private string WeightOf(long shares) =>
        Text(machine.HasUnifiedCgroups ? 1 + ((shares - 2) * 9999 / 262142) : shares);

    private string FolderOf(string controller, string group) =>
        Path.Join(mount, machine.HasUnifiedCgroups ? "" : controller, group);

    private void Write(string controller, string group, string file, string value) =>
        File.WriteAllText(Path.Join(FolderOf(controller, group), file), value);

    private void Make(string group)
    {
        Directory.CreateDirectory(FolderOf("cpu", group));
        Directory.CreateDirectory(FolderOf("memory", group));
        string[] names = group.Split('/', StringSplitOptions.RemoveEmptyEntries);
        // In cgroup v2, a group has only the controllers that all its ancestors enable for their children.
        for (int depth = 0; machine.HasUnifiedCgroups && depth < names.Length; depth++)
        {
            Write("", string.Join('/', names[..depth]), "cgroup.subtree_control", "+cpu +memory");
        }
    }

    private void WriteLimits(string group, ContainerResources limits)
    {
        string Limit(long amount) => amount > 0 ? Text(amount) : machine.HasUnifiedCgroups ? "max" : "-1";
        if (machine.HasUnifiedCgroups)
        {
            Write("cpu", group, "cpu.max", $"{Limit(limits.CpuQuota)} {Text(limits.CpuPeriod)}");
            Write("memory", group, "memory.max", Limit(limits.MemoryLimit));
        }
        else
        {
            Write("cpu", group, "cpu.cfs_quota_us", Limit(limits.CpuQuota));
            Write("memory", group, "memory.limit_in_bytes", Limit(limits.MemoryLimit));
        }
    }

    /// <summary>
    /// Sets the CPU weight with which a QoS class competes with each guaranteed pod: the sum of its pods' weights for
    /// Burstable, the minimum for BestEffort.
    /// </summary>
    private void SetClassWeight(string quality)
    {
        string group = Path.Join(root, quality);
        if (quality.Length == 0 || !Directory.Exists(FolderOf("cpu", group)))
        {
            return;
        }

        long sum = quality == BestEffort ? 0 : Directory.GetDirectories(FolderOf("cpu", group))
            .Sum(pod => long.Parse(File.ReadAllText(Path.Join(pod, WeightFile)), CultureInfo.InvariantCulture));
        long weight = machine.HasUnifiedCgroups ? Math.Clamp(sum, 1, 10_000) : Math.Clamp(sum, 2, 262_144);
        Write("cpu", group, WeightFile, Text(weight));
    }
}
