using Keelson.Hosting.Flags;
using Keelson.NodeAgent.Files;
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
        RequireSettled(directory);
        bool hasRun =
            Path.Exists(Path.Combine(directory, "store")) || Path.Exists(Path.Combine(directory, "admin.kubeconfig"));
        return MachineFile.Find(directory) ?? (hasRun
            ? null
            : throw new IOException(
                $"this user finds no cluster in {directory}: name the directory of `keelson up` or `keelson join` with "
                + "--data-dir (`systemctl cat keelson` shows that of an installed one), or mount its volume"));
    }

    /// <summary>A directory between two clusters looks like a new one, in which a master would found a third.</summary>
    /// <exception cref="IOException">A restore or a rejoin has not finished.</exception>
    public static void RequireSettled(string directory)
    {
        ReplacedState.RequireWhole(directory);
        if (HintFile.Rejoining.IsIn(directory) && !File.Exists(MachineFile.PathIn(directory)))
        {
            throw new IOException(
                $"the machine in {directory} has set its state aside to join a restored cluster, and has not joined "
                + "yet: run `keelson token create --master` (or --arbiter) on the restored master, and its line here. "
                + $"To begin an empty cluster here instead, delete {HintFile.Rejoining.PathIn(directory)}");
        }
    }

    /// <summary>The name under which the machine has last run; null if that is not recorded.</summary>
    /// <exception cref="IOException">The machine's file is damaged.</exception>
    public static string? FindName(string directory) =>
        HintFile.LastName.Read(directory) is [[_, ..] last] ? last : MachineFile.Find(directory)?.Name;

    /// <summary>The shared flags of the last start. An unreadable file is an error: a backup would lack them.</summary>
    public static ClusterSettings ReadSettings(string directory) => HintFile.Flags.IsIn(directory)
        ? ClusterSettings.Parse(File.ReadAllLines(HintFile.Flags.PathIn(directory)))
        : MachineFile.Find(directory)?.Cluster ?? ClusterSettings.Default;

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

    /// <exception cref="IOException">Another process is in it.</exception>
    public static FileStream Hold(string directory) => TryHold(directory)
        ?? throw new IOException($"{directory} is in use by another keelson: stop that, or name another --data-dir");

    /// <summary>When the cluster of the directory's store member began; null without one.</summary>
    public static long? FindClusterBegan(string directory) =>
        IdentityFile.FindOrigin(Path.Combine(directory, "store"))?.Generation.Began;

    /// <summary>
    /// Removes keys, certificates and the member's data. The folder <c>node</c> has volumes, and stays. So does the
    /// record of the runtime, if pods may still run in it.
    /// </summary>
    /// <param name="isDrained">Whether the machine's pods are known to have ended.</param>
    public static void Forget(string directory, bool isDrained = false)
    {
        OwnFiles.DeleteMembership(directory);
        new FormerCluster(directory).Delete();
        SetKeysAside(directory);
        string[] files =
        [
            .. HintFile.OfMembership.Select(hint => hint.PathIn(directory)),
            HintFile.KeptFlags.PathIn(directory), HintFile.UnitFlags.PathIn(directory),
            SpareSpace.PathIn(directory), HintFile.Applied.PathIn(directory), HintFile.Backups.PathIn(directory),
            HintFile.ContinuousBackup.PathIn(directory), HintFile.LastName.PathIn(directory),
            HintFile.Replacing.PathIn(directory),
        ];
        Array.ForEach(Array.FindAll(files, File.Exists), File.Delete);
        if (isDrained || !PodFolder.All(Path.Combine(directory, "node")).Any())
        {
            File.Delete(HintFile.Runtime.PathIn(directory));
        }

        // Last, so that an attempt that was cut short can be repeated.
        File.Delete(MachineFile.PathIn(directory));
    }

    /// <summary>
    /// Other people's files keep the folder <c>pki</c> from being deleted. It gets another name then, because a unit
    /// takes it for a master's, and would begin an empty cluster at the next boot.
    /// </summary>
    private static void SetKeysAside(string directory)
    {
        string folder = Path.Combine(directory, "pki");
        if (Directory.Exists(folder))
        {
            IEnumerable<string> names = Enumerable.Range(1, int.MaxValue).Select(number => $"{folder}.kept-{number}");
            Directory.Move(folder, names.First(static name => !Path.Exists(name)));
        }
    }
}
