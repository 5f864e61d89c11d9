using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Membership;
using Keelson.Machines.Status;
using Keelson.Tools.Processes;
using Keelson.Tools.Settings;
using Keelson.Tools.Units;

namespace Keelson.Tools.Setup;

/// <summary>
/// How the machine in a data directory has run so far, also under a version that recorded less about it.
/// </summary>
/// <param name="Unit">Null if no service runs this directory.</param>
internal sealed record FormerMachine(string Directory, InstalledUnit? Unit)
{
    /// <summary>These flags are found anew at each setup, or were for one start.</summary>
    private static readonly string[] NotKept =
        [FlagNames.DataDirectory, FlagNames.Runtime, InheritedFlags.Without, FlagNames.TakeOver, FlagNames.Validation];

    /// <summary>These flags suit a machine in any role and cluster.</summary>
    private static readonly string[] KeptAfterLeaving = [FlagNames.NodeName, ConfigFile.Flag];

    private static readonly UnitFolder Folder = new(UnitFolder.Default);

    public static FormerMachine In(string directory) =>
        new(directory, DataDirectories.FindInstalled() == directory ? InstalledUnit.Find(Folder) : null);

    /// <summary>The socket of the machine's container runtime; null if it has none, or that is not recorded.</summary>
    public string? FindRuntime()
    {
        // The recorded runtime may be older than the unit's, since version 0.3 does not update the record.
        if (Unit?.Flags.Find(FlagNames.Runtime) is [_, ..] named)
        {
            return ContainerRuntimes.PathOf(named);
        }

        return HintFile.Runtime.Read(Directory) is [[_, ..] last] ? last : null;
    }

    /// <summary>The name of the machine's node and store member; null if that is not recorded.</summary>
    public string? FindName() => MachineDirectory.FindName(Directory) ?? FindLastFlags().Find(FlagNames.NodeName);

    /// <summary>
    /// The flags with which the machine has run. Without them it could get another name, other
    /// ranges or an empty store, or lose the keys of its Secrets.
    /// </summary>
    public FlagSet FindKeptFlags()
    {
        // People change the flags in either file, or with `keelson install`. The files' times cannot say which changed
        // last, because clocks are set.
        bool hasUnitChanged =
            Unit is not null && !Unit.Flags.ToWords().SequenceEqual(HintFile.UnitFlags.Read(Directory));
        bool usesFile = HintFile.KeptFlags.IsIn(Directory) && !hasUnitChanged;
        return Keepable(usesFile ? FlagSet.Parse(HintFile.KeptFlags.Read(Directory)) : FindLastFlags());
    }

    /// <summary>Under another name, the machine's node would end its pods.</summary>
    public static FlagSet WithName(FlagSet flags, string? name) => name is null || name == MachineSettings.HostName
        ? flags
        : flags.WithDefaults([new(FlagNames.NodeName, name)]);

    /// <summary>A service over another directory keeps running.</summary>
    public Task WhileStoppedAsync(Func<Task> work)
    {
        Systemd.RequireControl();
        return Unit is null ? work() : new InstalledService().PauseAsync(work);
    }

    /// <summary>Saves what would be lost with the unit.</summary>
    public void Record()
    {
        if (FindRuntime() is { } runtime)
        {
            ContainerRuntimes.Record(runtime, Directory, ProcessHost.Console);
        }

        Keep(FindKeptFlags());
    }

    /// <summary>Makes these the flags that the next setup keeps.</summary>
    public void Keep(FlagSet flags)
    {
        HintFile.KeptFlags.Write(Directory, Keepable(flags).ToWords());
        HintFile.UnitFlags.Write(Directory, Unit?.Flags.ToWords() ?? []);
    }

    private static FlagSet Keepable(FlagSet flags) =>
        [.. from flag in flags where !NotKept.Contains(flag.Name) select flag.InOneWord()];

    private FlagSet FindLastFlags()
    {
        MachineRecord record = MachineLife.In(Directory).Read();
        MachineFile? machine = record.Membership;
        FlagSet flags = Unit?.Flags ?? FlagSet.Parse(record.LastCommand?.Skip(1) ?? []);
        if (machine is { HasJoined: true })
        {
            return flags;
        }

        if (File.Exists(Path.Combine(Directory, MachineDirectory.LockFile))
            && !Path.Exists(Path.Combine(Directory, "pki")))
        {
            // The machine has left its cluster, whose users and ranges must not follow it into the next.
            return Unit?.Flags.Named(KeptAfterLeaving) ?? [];
        }

        if (!File.Exists(Path.Combine(Directory, "admin.kubeconfig")))
        {
            // No cluster has run here yet, or it was restored, and then its flags are typed.
            return Unit?.Flags ?? [];
        }

        if (flags.Count == 0)
        {
            // Version 0.3 was started by hand, and has recorded only this much.
            flags = FlagSet.Parse(record.LastFlags ?? []);
            if (machine is not null)
            {
                flags = [.. flags, new(FlagNames.NodeName, machine.Name)];
            }
        }

        // A cluster that listened on its own machine is not opened to the network.
        return machine is null ? flags.WithDefaults([new(FlagNames.BindAddress, "127.0.0.1")]) : flags;
    }
}
