using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Membership;

namespace Keelson.Hosting.Local;

/// <summary>The data directory of a machine as a whole.</summary>
internal static class MachineDirectory
{
    public const string LockFile = "machine.lock";

    /// <summary>A restore locks it before it stops other masters, while the service may still run.</summary>
    public const string RestoreLockFile = "restore.lock";

    /// <summary>Null for a single-machine cluster.</summary>
    /// <exception cref="IOException">The directory does not belong to a machine.</exception>
    public static MachineFile? Read(string directory)
    {
        MachineLife.In(directory).Settle(new MachineCommand.Inspect());
        bool hasRun =
            Path.Exists(Path.Combine(directory, "store")) || Path.Exists(Path.Combine(directory, "admin.kubeconfig"));
        MachineFile? machine = MachineFile.Find(directory);
        if (machine is not null || hasRun)
        {
            return machine;
        }

        throw new IOException(HintFile.Left.IsIn(directory)
            ? $"the node in {directory} was removed from its cluster, and has stopped its pods. To join it again, run "
                + "the line here that `keelson token create` prints on a master"
            : $"this user finds no cluster in {directory}: name the directory of `keelson up` or `keelson join` with "
                + "--data-dir (`systemctl cat keelson` shows that of an installed one), or mount its volume");
    }

    /// <summary>The name under which the machine has last run; null if that is not recorded.</summary>
    /// <exception cref="IOException">The record is damaged.</exception>
    public static string? FindName(string directory) =>
        MachineLife.In(directory).Read() is var record && record.LastName is { } last ? last : record.Membership?.Name;

    /// <summary>
    /// The shared flags of the last start. An unreadable record is an error: a backup would lack them.
    /// </summary>
    public static ClusterSettings ReadSettings(string directory) =>
        MachineLife.In(directory).Read() is var record && record.LastFlags is { } flags
            ? ClusterSettings.Parse(flags)
            : record.Membership?.Cluster ?? ClusterSettings.Default;

    /// <exception cref="IOException">The directory does not belong to a master.</exception>
    public static void RequireMaster(string directory)
    {
        if (Read(directory) is { IsMaster: false } node)
        {
            throw node.RefuseAsNoMaster(directory);
        }
    }

    /// <summary>Locks the directory until disposed; null if another process has the lock.</summary>
    public static FileStream? TryHold(string directory, string lockFile = LockFile)
    {
        const int WouldBlock = 11;
        PrivateFiles.CreateDirectory(directory);
        try
        {
            return new FileStream(
                Path.Combine(directory, lockFile), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException exception) when (exception.HResult == WouldBlock)
        {
            return null;
        }
    }

    /// <summary>When the cluster of the directory's store member began; null without one.</summary>
    public static long? FindClusterBegan(string directory) =>
        IdentityFile.FindOrigin(Path.Combine(directory, "store"))?.Generation.Began;
}
