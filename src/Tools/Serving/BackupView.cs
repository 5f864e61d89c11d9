using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Encryption;
using Keelson.EtcdServer;
using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Hosting.Text;
using Keelson.Machines;
using Keelson.Machines.Backups;
using Keelson.Store;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Keelson.Tools.Processes;
using Keelson.Tools.Progress;
using Keelson.Tools.Stores;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Tools.Serving;

/// <summary>
/// Serves a backup on this machine, for reading, until a signal comes. It is restored into a temporary directory that
/// only this user can enter, and only what lies in there gives access.
/// </summary>
internal static class BackupView
{
    private const string Prefix = "keelson-view-";

    /// <summary>Nobody renews the leases, and their keys must stay.</summary>
    private const long LeaseSeconds = 365L * 24 * 3600;

    public static async Task ServeClusterAsync(ClusterSource source, CancellationToken stop)
    {
        using var scratch = new ScratchFolder(Prefix);
        string folder = scratch.Path;
        (BackupManifest manifest, _, _) =
            await new ClusterRestore(TimeProvider.System, new RestoreProgress()).RunAsync(source, folder, stop);
        // With CAs of its own, the view and the real cluster accept none of each other's credentials.
        OwnFiles.Delete(Path.Combine(folder, "pki"), CertificateFiles.SharedFiles);
        string? keys = FlagSet.Parse(manifest.Flags).Find(FlagNames.EncryptionFile);
        if (!File.Exists(keys) && File.Exists(SecretsKeyFile.PathIn(folder)))
        {
            // This machine lacks the cluster's configuration, and the backup's own key may be all that is needed.
            keys = null;
        }

        var options = new ControlPlaneOptions
        {
            DataDirectory = folder,
            HasControllers = false,
            HasScheduler = false,
            HasProvisioner = false,
            IsReadOnly = true,
            ConfigureApiServer = api => api with { Encryption = keys is null ? null : new EncryptionOptions(keys) },
        };
        await using ControlPlaneHost host =
            await MasterAdministration.StartMasterAsync(options, ProcessHost.Console, stop);
        await WaitAsync(
            $"the cluster as of {manifest.Created:u}",
            ShellLine.Of("kubectl", "--kubeconfig", host.Server.KubeconfigPath, "get", "namespaces"), host.Ended, stop);
    }

    /// <param name="restore">Restores the backup into a directory, with these options.</param>
    public static async Task ServeStoreAsync(
        Func<string, RestoreOptions, Task<RestoreResult>> restore, RestoreOptions options, CancellationToken stop)
    {
        using var folder = new ScratchFolder(Prefix);
        RestoreResult restored = await restore(folder.Path, options with { LeaseSecondsMin = LeaseSeconds });
        var server = new StoreServerOptions
        {
            DataDirectory = folder.Path,
            // A store asks for no credentials, and every user of the machine could reach a port.
            ListenClientUrls = [EndpointUrl.Unix(StoreMembers.SocketIn(folder.Path))],
            ListenPeerUrls = [EndpointUrl.Unix(Path.Combine(folder.Path, "peers.sock"))],
            IsReadOnly = true,
        };
        await using StoreNode node = await EtcdInterfaces.OpenNodeAsync(server, NullLogger.Instance, stop);
        await WaitAsync(
            $"revision {restored.Revision}",
            $"{ShellLine.Of("etcdctl", "--endpoints", node.Addresses[0])} get --prefix ''",
            node.Failed,
            stop);
    }

    /// <summary>Serves a copy of a stopped store, so that its member can start again meanwhile.</summary>
    public static async Task ServeStoppedAsync(string store, RestoreOptions options, CancellationToken stop)
    {
        using var work = new ScratchFolder(Prefix);
        string file = Path.Combine(work.Path, BackupArchive.StoreName);
        await StoppedStore.SaveAsync(store, file, stop);
        await ServeStoreAsync(
            (folder, own) => KeyValueStore.RestoreAsync(file, folder, own, stop).AsTask(), options, stop);
    }

    private static async Task WaitAsync(string subject, string example, Task failed, CancellationToken stop)
    {
        await Console.Out.WriteLineAsync(
            $"serving {subject}, read-only:\n  {example}\nCtrl+C stops it", CancellationToken.None);
        if (await Task.WhenAny(failed, Task.Delay(Timeout.Infinite, stop)) == failed)
        {
            throw new IOException($"the view's store has failed: check the disk of {Path.GetTempPath()}");
        }
    }
}
