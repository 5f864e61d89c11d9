using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// The top folders of volumes that end with their pod, on the disk or in memory (kubernetes,
/// pkg/volume/emptydir/empty_dir.go).
/// </summary>
/// <param name="nodeMemory">What pods can have of the node, in bytes.</param>
internal sealed class VolumeFolders(PodSpec spec, long nodeMemory)
{
    private const string HugePagesMedium = "HugePages";

    /// <summary>Does nothing if the volume is there.</summary>
    public void MakeEmpty(string path, EmptyDirVolumeSource source)
    {
        if (source.Medium.Length == 0)
        {
            MakeOnDisk(path);
        }
        else if (!NativeFiles.IsMounted(path))
        {
            Directory.CreateDirectory(path);
            if (source.Medium.StartsWith(HugePagesMedium, StringComparison.Ordinal))
            {
                NativeFiles.MountMemory("hugetlbfs", path, Option("pagesize", PageSizeOf(source.Medium)));
            }
            else
            {
                MountMemory(path, source.Medium, source.SizeLimit?.Value ?? 0);
            }

            Open(path, FileModes.WritableFolder | UnixFileMode.StickyBit);
        }
    }

    /// <summary>For files that must not touch the disk. Without root there is no choice.</summary>
    /// <param name="isInUse">Containers run. If they have the volume on the disk, it has to stay there.</param>
    public void MakeSecret(string path, bool isInUse)
    {
        if (!Environment.IsPrivilegedProcess || (isInUse && Directory.Exists(path)))
        {
            MakeOnDisk(path);
            return;
        }

        if (Directory.Exists(path) && !NativeFiles.IsMounted(path))
        {
            // Earlier releases wrote such files to the disk.
            Directory.Delete(path, recursive: true);
        }

        MakeEmpty(path, new EmptyDirVolumeSource { Medium = "Memory" });
    }

    public void MakeOnDisk(string path)
    {
        if (!Directory.Exists(path))
        {
            Directory.CreateDirectory(path);
            Open(path, FileModes.WritableFolder);
        }
    }

    private static string Option(string name, long value) =>
        string.Create(CultureInfo.InvariantCulture, $"{name}={value}");

    /// <summary>The file system is no larger than the pod's memory.</summary>
    private void MountMemory(string path, string medium, long sizeLimit)
    {
        if (medium != "Memory")
        {
            throw new ConfigException($"unknown storage medium \"{medium}\"");
        }

        long[] limits = [nodeMemory, ResourceLimits.OfPod(spec).MemoryLimit, sizeLimit];
        string size = Option("size", limits.Where(static limit => limit > 0).DefaultIfEmpty().Min());
        try
        {
            NativeFiles.MountMemory("tmpfs", path, $"{size},noswap");
        }
        catch (IOException)
        {
            // The noswap option needs Linux 6.4 (tmpfs(5)).
            NativeFiles.MountMemory("tmpfs", path, size);
        }
    }

    /// <summary>The size that the medium names, or the only one that the pod requests.</summary>
    private long PageSizeOf(string medium)
    {
        long[] requested = [.. PodResources.SumRequests(spec).Keys.Select(HugePages.SizeOf).OfType<long>()];
        long[] fitting = medium.Split('-') is [_, var named]
            ? Array.FindAll(requested, size => size == HugePages.SizeOf($"hugepages-{named}")) : requested;
        return fitting is [var only] ? only
            : throw new ConfigException($"medium {medium} needs the pod to request huge pages of one such size");
    }

    private void Open(string path, UnixFileMode mode)
    {
        uint? group = (uint?)spec.SecurityContext?.FsGroup;
        NativeFiles.SetOwner(path, user: null, group);
        File.SetUnixFileMode(path, group is null ? mode : mode | UnixFileMode.SetGroup);
    }
}
