using Keelson.Base.Tasks;
using Keelson.Store.Host.Disk;

namespace Keelson.StoreServer.Repairs;

/// <summary>The file by which a person tells a stopped member to keep its data aside, and to join anew.</summary>
internal static class RejoinRequest
{
    public const string FileName = "rejoin";

    /// <param name="peerUrl">Where a member of the cluster to join is; null for the member's own cluster.</param>
    /// <exception cref="Base.Seams.DiskException">InUse: a member runs in the directory.</exception>
    public static void Write(string directory, string? peerUrl)
    {
        // This creates no lock file. One of root's would keep out a member that runs as another user.
        using IOwnedDisk held = OverlayDisk.Open(directory);
        DurableFiles.Replace(Path.Combine(directory, FileName), path =>
        {
            string told = $"it was told to rejoin at {TimeProvider.System.GetUtcNow():s}Z\n";
            File.WriteAllText(path, peerUrl is null ? told : $"{told}{peerUrl}\n");
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(
                    path,
                    UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
            }
        });
    }
}
