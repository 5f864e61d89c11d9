using Keelson.Base.Seams;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Repairs;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Startup;

/// <summary>A member's directory in the file system.</summary>
internal sealed class FolderDirectory(
    string path, StoreServerOptions options, Func<string, IOwnedDisk> open, ILogger logger) : IMemberDirectory
{
    public string Path => path;

    public void Use(Action<IDisk> work)
    {
        using IOwnedDisk disk = open(path);
        work(disk);
    }

    public StoreContent ReadContent() => Examine(StoreContent.Of, StoreContent.Used);

    public string? FindLostHalf()
    {
        if (!options.ReplacesMembers || options.ForceNewCluster)
        {
            return null;
        }

        bool expectsOthers = InitialMembers.Of(options).Count > 1 || options.InitialClusterState == "existing";
        if (expectsOthers && !DataDirectory.HasMember(options)
            && LogDirectory.IsOrphan(path, options.LogDirectory))
        {
            return "this member has a log, but its data directory is empty";
        }

        bool hasPeers = PeersFile.Read(path).Count > 0 || PeersFile.ReadFile(options.PeersCopy).Count > 0;
        if (hasPeers && LogDirectory.IsMismatched(path, options.LogDirectory))
        {
            return "this member's data and its log are from before and after a replacement";
        }

        return hasPeers && LogDirectory.IsLost(path, options.LogDirectory)
            ? "the directory of this member's log is empty"
            : null;
    }

    public void KeepCopy(IDisk store, string cause) => logger.KeptWrites(LostWrites.Copy(store, path, cause), cause);

    public void Vacate(string? lostWrites)
    {
        if (LostWrites.IsMoveUnfinished(path)
            || (lostWrites is not null && Examine(EarlierWrites.MayBeOfClients, true)))
        {
            logger.KeptWrites(LostWrites.MoveAside(path, options.LogDirectory, $"{lostWrites}"), $"{lostWrites}");
        }

        using IOwnedDisk disk = open(path);
        LogDirectory.Abandon(disk, path, options.LogDirectory);
        DamagedFiles.SetAllAside(disk);
    }

    /// <param name="withoutLog">The result if a separate log is lost, or has yet to be found at its new place.</param>
    private T Examine<T>(Func<IDisk, T> examine, T withoutLog)
    {
        IOwnedDisk disk;
        try
        {
            disk = LogDirectory.Open(path, open);
        }
        catch (IOException) when (LogLink.Read(path, LogLink.InData).Id.Length > 0)
        {
            return withoutLog;
        }

        using (disk)
        {
            return examine(disk);
        }
    }
}
