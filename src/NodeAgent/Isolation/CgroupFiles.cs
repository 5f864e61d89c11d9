using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Isolation;

/// <summary>The kernel's files of cgroups, version 1 or 2 (admin-guide/cgroup-v2.rst).</summary>
internal sealed class CgroupFiles(string mount, bool isUnified)
{
    private string WeightFile => isUnified ? "cpu.weight" : "cpu.shares";

    private string ThreadsFile => isUnified ? "cgroup.threads" : "tasks";

    /// <summary>Version 2 has weights from 1 to 10,000 for shares from 2 to 262,144.</summary>
    public long WeightOf(long shares) => isUnified ? 1 + ((shares - 2) * 9999 / 262142) : shares;

    public long ClampWeight(long weight) => isUnified ? Math.Clamp(weight, 1, 10_000) : Math.Clamp(weight, 2, 262_144);

    public bool Exists(string group) => FoldersOf(group).Any();

    public bool HasProcesses(string group) => FoldersOf(group)
        .SelectMany(static folder => Directory.EnumerateFiles(folder, "cgroup.procs", SearchOption.AllDirectories))
        .Any(static file => File.ReadLines(file).Any());

    /// <summary>The names of the groups in this group.</summary>
    public IEnumerable<string> ChildrenOf(string group) =>
        FoldersOf(group).SelectMany(Directory.GetDirectories).Select(static path => Path.GetFileName(path)).Distinct();

    /// <summary>Zero for a group that has just gone, or has no CPU controller.</summary>
    public long ReadWeight(string group)
    {
        try
        {
            string text = File.ReadAllText(Path.Join(FolderOf("cpu", group), WeightFile));
            return long.Parse(text, CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    /// <summary>Makes the group if it is missing.</summary>
    public void WriteWeight(string group, long weight)
    {
        Make(group, "cpu", "memory");
        Write("cpu", group, WeightFile, Text(weight));
    }

    public void WriteLimits(string group, ContainerResources limits)
    {
        string Limit(long amount) => amount > 0 ? Text(amount) : isUnified ? "max" : "-1";
        if (isUnified)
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

    public void WriteProcessLimit(string group, long max)
    {
        Make(group, "pids");
        Write("pids", group, "pids.max", Text(max));
    }

    /// <summary>Counts the processes and threads of a group, and of the groups in it.</summary>
    public long CountProcesses(string group) => !Directory.Exists(FolderOf("cpu", group)) ? 0
        : Directory.EnumerateFiles(FolderOf("cpu", group), ThreadsFile, SearchOption.AllDirectories)
            .Sum(static file => File.ReadLines(file).LongCount());

    /// <summary>Removes the group from every hierarchy.</summary>
    /// <exception cref="IOException">A process is still in the group.</exception>
    public void Remove(string group) => FoldersOf(group).ToList().ForEach(RemoveTree);

    /// <summary>An interrupted start also leaves its container's cgroup. Removing a cgroup removes its files.</summary>
    private static void RemoveTree(string folder)
    {
        try
        {
            Array.ForEach(Directory.GetDirectories(folder), RemoveTree);
            Directory.Delete(folder);
        }
        catch (IOException) when (!Directory.Exists(folder))
        {
            // systemd was faster, or the hierarchy has two names.
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private IEnumerable<string> FoldersOf(string group) => (isUnified ? [mount] : Directory.GetDirectories(mount))
        .Select(hierarchy => Path.Join(hierarchy, group)).Where(Directory.Exists);

    private string FolderOf(string controller, string group) => Path.Join(mount, isUnified ? "" : controller, group);

    private void Write(string controller, string group, string file, string value) =>
        File.WriteAllText(Path.Join(FolderOf(controller, group), file), value);

    private void Make(string group, params string[] controllers)
    {
        Array.ForEach(controllers, controller => Directory.CreateDirectory(FolderOf(controller, group)));
        string enabled = string.Join(' ', controllers.Select(static controller => $"+{controller}"));
        string[] names = group.Split('/', StringSplitOptions.RemoveEmptyEntries);
        // In cgroup v2, a group has only the controllers that all its ancestors enable for their children.
        for (int depth = 0; isUnified && depth < names.Length; depth++)
        {
            Write("", string.Join('/', names[..depth]), "cgroup.subtree_control", enabled);
        }
    }
}
