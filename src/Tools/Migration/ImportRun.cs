using Keelson.EtcdServer.Mirroring;
using Keelson.EtcdServer.Takeover;
using Keelson.Hosting.Stores;
using Keelson.Rpc.Certificates;
using Keelson.Store;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Keelson.Tools.Processes;
using Keelson.Tools.Progress;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Tools.Migration;

/// <summary>Takes over an etcd's content.</summary>
/// <param name="path">A backup or a data directory; null for a running server.</param>
/// <param name="server">The running server; null for a file.</param>
internal sealed class ImportRun(string? path, ServerAddress? server)
{
    /// <summary>A file of this name is replaced and deleted, so the name says whose it is.</summary>
    private const string DownloadSuffix = ".keelson-download";

    /// <summary>
    /// Leaves time to start the new server and a mirror. A lease that expired there earlier would use up a revision,
    /// and the two servers' revisions would differ from then on.
    /// </summary>
    private const long LeaseSecondsMin = 600;

    public bool SkipsChecksum { get; init; }

    /// <summary>Where etcd has kept its log; empty if that is in its data directory.</summary>
    public string WalDirectory { get; init; } = "";

    /// <summary>Makes a new data directory with all revisions.</summary>
    public async Task RestoreAsync(string directory, CancellationToken cancellationToken)
    {
        SnapshotRestore.RequireEmpty(directory);
        string download = SnapshotRestore.WorkPath(directory) + DownloadSuffix;
        using EtcdDirectory? etcd = OpenDirectory();
        string file = etcd?.DatabasePath ?? await FetchAsync(download, cancellationToken);
        RestoreResult restored;
        try
        {
            restored = await KeyValueStore.RestoreAsync(file, directory, Options(etcd), cancellationToken);
        }
        finally
        {
            DeleteDownload(file);
        }

        await RestoreReport.WriteAsync(restored, directory);
        if (server is not null)
        {
            await Console.Out.WriteLineAsync(
                "start the new server, then copy what is written meanwhile: "
                + $"keelson mirror --endpoints {server} --rev {restored.Revision.Next()} NEW-SERVER",
                CancellationToken.None);
        }
    }

    /// <summary>Copies keys and leases into a running server.</summary>
    public async Task CopyAsync(ServerAddress target, MirrorOptions options, CancellationToken cancellationToken)
    {
        using ServerConnection to = await target.ConnectAsync(cancellationToken);
        using ServerConnection? from = server is null ? null : await server.ConnectAsync(cancellationToken);
        using EtcdDirectory? etcd = OpenDirectory();
        using ScratchFolder? folder = from is null ? new("keelson-import-") : null;
        await using StoreNode? backup = folder is null ? null : await ServeAsync(etcd, folder.Path, cancellationToken);
        var mirror = new KeyMirror(backup?.KeyValues ?? from!.Client, to.Client, options with
        {
            Follows = false,
            Progress = new MirrorProgressWriter(Console.Error, TimeProvider.System),
        });
        try
        {
            MirrorProgress end = await mirror.RunAsync(Task.CompletedTask, cancellationToken);
            await Console.Out.WriteLineAsync(
                $"imported revision {end.Revision} into {target}: {end.Written} changes were necessary",
                CancellationToken.None);
        }
        catch (MirrorException exception) when (exception.IsTransient)
        {
            throw new IOException(
                $"{exception.Message}. Start the same command again: it resumes where it stopped", exception);
        }
    }

    /// <summary>Serves the backup to this process alone, so that it can be copied like a running server.</summary>
    private async Task<StoreNode> ServeAsync(EtcdDirectory? etcd, string folder, CancellationToken cancellationToken)
    {
        string file = etcd?.DatabasePath ?? path!;
        var node = new StoreServerOptions
        {
            DataDirectory = Path.Combine(folder, "data"),
            ListenClientUrls = [EndpointUrl.Unix(Path.Combine(folder, "socket"))],
        };
        await KeyValueStore.RestoreAsync(file, node.DataDirectory, Options(etcd), cancellationToken);
        return await StoreNode.StartAsync(node, NullLogger.Instance, cancellationToken)
            ?? throw new IOException($"{file} cannot be opened as a store");
    }

    /// <summary>Returns the backup's file, which is downloaded if the source is a server.</summary>
    private async Task<string> FetchAsync(string download, CancellationToken cancellationToken)
    {
        if (server is null)
        {
            return path!;
        }

        using ServerConnection connection = await server.ConnectAsync(cancellationToken);
        PrivateFiles.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(download))!);
        await SnapshotDownload.RunAsync(connection, download, new DownloadProgress(), cancellationToken);
        return download;
    }

    private EtcdDirectory? OpenDirectory()
    {
        if (path is not null)
        {
            EtcdDirectory.RequireNotTakenOver(path);
        }

        if (Directory.Exists(path))
        {
            return new EtcdDirectory(path);
        }

        return WalDirectory.Length == 0
            ? null
            : throw new IOException("--wal-dir needs etcd's data directory as the source, and not a file or a server");
    }

    private RestoreOptions Options(EtcdDirectory? etcd)
    {
        var options = new RestoreOptions
        {
            SkipChecksum = SkipsChecksum,
            Progress = new RestoreProgress(),
            LeaseSecondsMin = server is null ? 0 : LeaseSecondsMin,
            // The source's clients resume their watches here, and a mirror continues with the same revisions.
            Jump = JumpTime.FirstLock,
        };
        return etcd?.Complete(options, WalDirectory) ?? options;
    }

    private void DeleteDownload(string file)
    {
        if (server is not null)
        {
            File.Delete(file);
        }
    }
}
