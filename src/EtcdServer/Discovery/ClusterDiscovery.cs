using System.Text;
using Keelson.Base.Seams;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Discovery;

/// <summary>
/// Discovers the members of a new cluster when --initial-cluster does not name them. The result is kept in the data
/// directory, so that a member that restarts before its cluster has formed does not discover different ones.
/// </summary>
internal static class ClusterDiscovery
{
    private const string FileName = "initial-cluster";
    private const int FileBytesMax = 64 << 10;

    /// <summary>Returns the options with the discovered members, if discovery is configured.</summary>
    /// <exception cref="IOException">Discovery failed; the message is etcd's.</exception>
    public static async Task<StoreServerOptions> CompleteAsync(
        IDisk disk, StoreServerOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        bool hasService = options.Discovery.Endpoints.Count > 0;
        if (!hasService && options.DiscoverySrv.Length == 0)
        {
            return options;
        }

        StoreServerOptions named = hasService
            ? options with { InitialClusterToken = options.Discovery.Token }
            : options;
        string? known = TryRead(disk);
        if (disk.List().Contains(IdentityFile.FileName))
        {
            // The directory already belongs to a cluster, so the flags are ignored, as in etcd. The saved result still
            // says where the others are. This member may have been renamed since.
            return known is null ? options : named with { InitialCluster = known };
        }

        if (known is not null)
        {
            return Complete(named, known);
        }

        string cluster = hasService
            ? await new DiscoveryService(named, logger).JoinAsync(cancellationToken)
            : await new SrvMembers(named, logger).FindAsync(cancellationToken);
        StoreServerOptions complete = Complete(named, cluster);
        Write(disk, cluster);
        return complete;
    }

    /// <summary>
    /// Replaces this member's URLs by those under which the others know it, because ids are derived from them.
    /// </summary>
    private static StoreServerOptions Complete(StoreServerOptions options, string cluster)
    {
        string? error = InitialClusterText.Parse(cluster, out SortedDictionary<string, SortedSet<string>> urlsByName);
        if (error is not null || !urlsByName.TryGetValue(options.Name, out SortedSet<string>? urls))
        {
            throw new IOException(
                error ?? $"couldn't find local name \"{options.Name}\" in the initial cluster configuration");
        }

        return options with
        {
            InitialCluster = cluster,
            InitialAdvertisePeerUrls = [.. urls.Select(static url => EndpointUrl.Parse(url, out _)!)],
        };
    }

    private static string? TryRead(IDisk disk)
    {
        if (!disk.List().Contains(FileName))
        {
            return null;
        }

        using IDiskFile file = disk.Open(FileName, DiskOpenMode.Existing);
        var bytes = new byte[FileBytesMax];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes));
    }

    private static void Write(IDisk disk, string cluster)
    {
        const string Unfinished = FileName + ".new";
        if (disk.List().Contains(Unfinished))
        {
            disk.Delete(Unfinished);
        }

        using (IDiskFile file = disk.Open(Unfinished, DiskOpenMode.New))
        {
            file.Write(0, Encoding.UTF8.GetBytes(cluster));
            file.Sync();
        }

        disk.Rename(Unfinished, FileName);
        disk.Sync();
    }
}
