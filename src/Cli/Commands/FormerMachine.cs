using Keelson.Cli.Flags;
using Keelson.Cli.Units;
using Keelson.Hosting.Backups;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Status;

namespace Keelson.Cli.Commands;

/// <summary>
/// How the machine in a data directory has run so far, also under a version that recorded less of that.
/// </summary>
/// <param name="Unit">Null if no service runs this directory.</param>
internal sealed record FormerMachine(string Directory, InstalledUnit? Unit)
{
    public const string RuntimeFlag = "--container-runtime-endpoint";

    /// <summary>These are found anew at each setup, or were for one start.</summary>
    private static readonly string[] NotKept = ["--data-dir", RuntimeFlag, "--without", NodePodFlags.TakeOver];

    /// <summary>These suit a machine in any role and cluster.</summary>
    private static readonly string[] KeptAfterLeaving = [JoinCommand.NameFlag, ConfigFile.Flag];

    private static readonly UnitFolder Folder = new(UnitFolder.Default);

    public static FormerMachine In(string directory) =>
        new(directory, DataDirectories.FindInstalled() == directory ? InstalledUnit.Find(Folder) : null);

    /// <summary>The socket of its container runtime; null if it has none, or that is not recorded.</summary>
    public string? FindRuntime()
    {
        // A recorded one may be older than the unit's, since version 0.3 does not update the record.
        if (Unit is not null && FlagLine.Find(Unit.Flags, RuntimeFlag) is [_, ..] named)
        {
            return ContainerRuntimes.PathOf(named);
        }

        return HintFile.Runtime.Read(Directory) is [[_, ..] last] ? last : null;
    }

    /// <summary>The name of its node and store member; null if that is not recorded.</summary>
    public string? FindName() =>
        MachineFile.Find(Directory)?.Name ?? FlagLine.Find(FindWords(), JoinCommand.NameFlag);

    /// <summary>
    /// The flags with which the machine has run, each with its values. Without them it could get another name, other
    /// ranges or an empty store, or lose the keys of its Secrets.
    /// </summary>
    public string[][] FindKeptFlags()
    {
        // People change the flags in either file, or with `keelson install`. The files' times cannot say which changed
        // last, because clocks are set.
        bool hasUnitChanged = Unit is not null && !Unit.Flags.SequenceEqual(HintFile.UnitFlags.Read(Directory));
        bool usesFile = HintFile.KeptFlags.IsIn(Directory) && !hasUnitChanged;
        return Keepable(usesFile ? HintFile.KeptFlags.Read(Directory) : FindWords());
    }

    /// <summary>Saves what would be lost with the unit.</summary>
    public void Record()
    {
        if (FindRuntime() is { } runtime)
        {
            ContainerRuntimes.Record(runtime, Directory, ProcessHost.Console);
        }

        Keep(FindKeptFlags().SelectMany(static words => words));
    }

    /// <summary>Makes these the flags that the next setup keeps.</summary>
    public void Keep(IEnumerable<string> words)
    {
        HintFile.KeptFlags.Write(Directory, Keepable(words).SelectMany(static flag => flag));
        HintFile.UnitFlags.Write(Directory, Unit?.Flags ?? []);
    }

    /// <summary>
    /// After a restore, the machine keeps its own flags, and the backup decides those of the cluster.
    /// </summary>
    /// <param name="before">Those from before the restore.</param>
    public void KeepAfterRestore(string[][] before, BackupManifest manifest)
    {
        if (before.Length == 0 && Unit is null)
        {
            return;
        }

        IEnumerable<string[]> flags = before.Where(static flag => UpFlags.Shared.Find(flag[0]) is null)
            .Concat(FlagLine.Group(manifest.Flags));
        Keep(flags.Where(static flag => RestorePlan.Keeps(UpFlags.Shared, flag[0])).SelectMany(static flag => flag));
    }

    private static string[][] Keepable(IEnumerable<string> words) =>
        Array.FindAll(FlagLine.Group(words), static flag => !NotKept.Contains(FlagLine.NameOf(flag[0])));

    private string[] FindWords()
    {
        MachineFile? machine = MachineFile.Find(Directory);
        if (machine is { HasJoined: true })
        {
            return Unit?.Flags ?? [.. HintFile.Command.Read(Directory).Skip(1)];
        }

        if (File.Exists(Path.Combine(Directory, MachineDirectory.LockFile))
            && !Path.Exists(Path.Combine(Directory, "pki")))
        {
            // The machine has left its cluster, whose users and ranges must not follow it into the next.
            return
            [
                .. from flag in FlagLine.Group(Unit?.Flags ?? [])
                   where KeptAfterLeaving.Contains(FlagLine.NameOf(flag[0]))
                   from word in flag
                   select word,
            ];
        }

        if (!File.Exists(Path.Combine(Directory, "admin.kubeconfig")))
        {
            // No cluster has run here yet, or it was restored, and then its flags are typed.
            return Unit?.Flags ?? [];
        }

        string[] words = Unit?.Flags ?? [.. HintFile.Command.Read(Directory).Skip(1)];
        if (words.Length == 0)
        {
            // Version 0.3 was started by hand, and has recorded only this much.
            words = machine is null
                ? HintFile.Flags.Read(Directory)
                : [.. HintFile.Flags.Read(Directory), $"--hostname-override={machine.Name}"];
        }

        // A cluster that listened on its own machine is not opened to the network.
        return machine is null ? FlagLine.Merge(["--bind-address=127.0.0.1"], words) : words;
    }
}
