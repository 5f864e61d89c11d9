using Keelson.Cli.Flags;
using Keelson.Cli.Units;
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

    public static FormerMachine In(string directory) => new(
        directory,
        DataDirectories.FindInstalled() == directory ? InstalledUnit.Find(new UnitFolder(UnitFolder.Default)) : null);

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

    /// <summary>
    /// The flags with which the machine ran before <c>keelson setup</c> took it over, each with its values. Without
    /// them it could get another name, other ranges or an empty store.
    /// </summary>
    public string[][] FindKeptFlags()
    {
        bool isRecorded = HintFile.SetUp.IsIn(Directory) || (Unit is null && HintFile.KeptFlags.IsIn(Directory));
        string[] words = isRecorded ? HintFile.KeptFlags.Read(Directory) : FindWords();
        List<List<string>> flags = [];
        foreach (string word in words)
        {
            if (word.StartsWith("--", StringComparison.Ordinal) || flags.Count == 0)
            {
                flags.Add([]);
            }

            flags[^1].Add(word);
        }

        return [.. from flag in flags where !NotKept.Contains(FlagLine.NameOf(flag[0])) select flag.ToArray()];
    }

    /// <summary>Saves what would be lost with the unit.</summary>
    public void Record()
    {
        if (FindRuntime() is { } runtime)
        {
            ContainerRuntimes.Record(runtime, Directory, ProcessHost.Console);
        }

        if (!HintFile.SetUp.IsIn(Directory) && FindKeptFlags() is [_, ..] flags)
        {
            HintFile.KeptFlags.Write(Directory, flags.SelectMany(static words => words));
        }
    }

    private string[] FindWords()
    {
        MachineFile? machine = MachineFile.Find(Directory);
        if (machine is { HasJoined: true })
        {
            return Unit?.Flags ?? [.. HintFile.Command.Read(Directory).Skip(1)];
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
