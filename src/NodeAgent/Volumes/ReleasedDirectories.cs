using Keelson.Base.Tasks;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Values;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// The directories of deleted claims, which wait in case a claim comes back from a backup. Each volume has a folder
/// with its data and a note. One rename decides whether the data comes back or goes.
/// </summary>
/// <param name="volumes">The folder of the node's directory volumes.</param>
internal sealed class ReleasedDirectories(string volumes)
{
    private const string Data = "data";
    private const string Note = "note";

    /// <summary>Both limits are above what backups leave free, so that these directories go before backups.</summary>
    private const int FreePercentMin = 20;

    private const long FreeBytesEnough = 30L << 30;

    /// <summary>Keeps a folder that is being filled from passing for a leftover.</summary>
    private static readonly Lock Changing = new();

    private readonly string _folder = Path.Combine(volumes, ".released");

    public bool LacksRoom => DiskSpace.Of(_folder) is var disk
        && disk.FreeBytes < Math.Min(disk.TotalBytes / 100 * FreePercentMin, FreeBytesEnough);

    public bool IsOnDiskOf(string path) => NativeFiles.StatusOf(_folder)?.Device == NativeFiles.StatusOf(path)?.Device;

    /// <summary>The one that expires first comes first.</summary>
    public ReleasedDirectory[] List() =>
        [.. ListFolders().Where(HasData).Select(Read).OrderBy(static each => each.Until)];

    /// <summary>A repetition, which finds nothing at the path, changes nothing.</summary>
    /// <exception cref="IOException">The directory stays where it is.</exception>
    public void Keep(string path, string name, string claim, DateTimeOffset until)
    {
        if (!Directory.Exists(path))
        {
            return;
        }

        string folder = PathSegment.Of(name).In(_folder);
        lock (Changing)
        {
            MountPoints.RemoveTree(folder);
            PrivateFiles.CreateDirectory(volumes);
            Directory.CreateDirectory(folder);
            PrivateFiles.Write(Path.Combine(folder, Note), $"{claim}\n{until:u}\n");
            NativeFiles.Rename(path, Path.Combine(folder, Data));
        }
    }

    /// <summary>Makes the data a volume's again, if it is here and nothing has taken its place.</summary>
    public void Return(string name)
    {
        (string folder, string target) = (PathSegment.Of(name).In(_folder), PathSegment.Of(name).In(volumes));
        if (!HasData(folder))
        {
            return;
        }

        lock (Changing)
        {
            if (HasData(folder) && !Path.Exists(target))
            {
                NativeFiles.Rename(Path.Combine(folder, Data), target);
                MountPoints.RemoveTree(folder);
            }
        }
    }

    /// <summary>Data that is half deleted must never come back, so it is renamed first.</summary>
    public static void Delete(ReleasedDirectory released)
    {
        string folder = Path.GetDirectoryName(released.Path)!;
        lock (Changing)
        {
            if (HasData(folder))
            {
                NativeFiles.Rename(released.Path, Path.Combine(folder, "deleting"));
                MountPoints.RemoveTree(folder);
            }
        }
    }

    /// <summary>Removes what a crash has left of the steps above, and the folder itself once it is empty.</summary>
    public void RemoveLeftovers()
    {
        lock (Changing)
        {
            Array.ForEach(Array.FindAll(ListFolders(), static folder => !HasData(folder)), MountPoints.RemoveTree);
            if (Directory.Exists(_folder) && Directory.GetFileSystemEntries(_folder).Length == 0)
            {
                Directory.Delete(_folder);
            }
        }
    }

    private static bool HasData(string folder) => Directory.Exists(Path.Combine(folder, Data));

    /// <summary>Data whose note is damaged has no claim, and goes only for room.</summary>
    private static ReleasedDirectory Read(string folder)
    {
        var unknown = new ReleasedDirectory(
            Path.GetFileName(folder), Claim: "", DateTimeOffset.MaxValue, Path.Combine(folder, Data));
        try
        {
            return File.ReadAllLines(Path.Combine(folder, Note)) is [var claim, var time, ..]
                && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out DateTimeOffset until)
                ? unknown with { Claim = claim, Until = until }
                : unknown;
        }
        catch (IOException)
        {
            return unknown;
        }
    }

    private string[] ListFolders()
    {
        try
        {
            return Directory.Exists(_folder) ? Directory.GetDirectories(_folder) : [];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }
}

/// <param name="Claim">As NAMESPACE/NAME; empty if it is not known.</param>
/// <param name="Path">That of the data.</param>
internal sealed record ReleasedDirectory(string Volume, string Claim, DateTimeOffset Until, string Path);
