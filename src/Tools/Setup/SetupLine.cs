using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Text;
using Keelson.Machines.Status;
using Keelson.Tools.Processes;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>The command that <c>keelson setup</c> installs: what was typed, and the defaults of a server.</summary>
/// <param name="Kept">The part of the flags that the machine keeps from before.</param>
internal sealed record SetupLine(FlagSet Flags, FlagSet Kept, FormerMachine Former)
{
    /// <param name="role">"up" or "join".</param>
    /// <param name="readFile">Given a role and its flags, returns the flags that the configuration file adds.</param>
    /// <exception cref="FormatException">The configuration file is invalid.</exception>
    /// <exception cref="IOException">The machine has pods, and their runtime is not known.</exception>
    public static async Task<SetupLine> OfAsync(string role, FlagSet typed, Func<string, FlagSet, FlagSet> readFile)
    {
        // The file's keys are checked against the role of the machine in the directory, so the directory comes first.
        (FormerMachine former, typed) = FindMachine(typed);
        FlagSet earlier = former.FindKeptFlags().Without(typed);

        // A kept --config names the file whose keys replace the other kept flags.
        FlagSet config = earlier.Named(ConfigFile.Flag);
        FlagSet ofFile = readFile(role, [.. typed, .. config]);
        FlagSet stored = FindStored(former, typed, typed.WithDefaults(ofFile).WithDefaults(earlier));
        FlagSet kept = [.. config, .. earlier.Without(config).Without(ofFile).Without(stored)];
        FlagSet flags = [.. typed, .. kept];
        if (typed.Has(FlagNames.Arbiter) || MachineFile.Find(former.Directory) is { IsArbiter: true })
        {
            // An arbiter has no container runtime.
            return new SetupLine(flags, kept, former);
        }

        FlagSet chosen = [.. flags, .. ofFile];
        if (!chosen.Has(FlagNames.Runtime))
        {
            flags = [.. flags, new(FlagNames.Runtime, await ChooseRuntimeAsync(former))];
        }
        else if (string.IsNullOrEmpty(chosen.Find(FlagNames.Runtime)))
        {
            throw new FormatException(
                $"{FlagNames.Runtime} is empty: `keelson install` makes a service without a node");
        }

        if (role == "up" && !chosen.Has(FlagNames.BindAddress))
        {
            flags = [.. flags, new(FlagNames.BindAddress, "0.0.0.0")];
        }

        if (role == "up")
        {
            flags = [.. flags, .. PodNetworkChoice.FindDefault(former.Directory, chosen)];
        }

        return new SetupLine(flags, kept, former);
    }

    /// <returns>Also the typed flags, with the directory if nothing names it.</returns>
    public static (FormerMachine Former, FlagSet Typed) FindMachine(FlagSet typed)
    {
        string? directory = ConfigFile.Find(typed, FlagNames.DataDirectory, PathKind.Folder);
        if (directory is null)
        {
            directory = DataDirectories.FindOfService();
            typed = [.. typed, new(FlagNames.DataDirectory, directory)];
        }

        return (FormerMachine.In(Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))), typed);
    }

    /// <summary>The file is written first, so that a flag which a check refuses can be deleted from it.</summary>
    public async Task TellKeptAsync()
    {
        if (Kept.Count == 0 || !Directory.Exists(Former.Directory))
        {
            return;
        }

        Systemd.RequireControl();
        Former.Keep(Former.FindKeptFlags());
        await Console.Out.WriteLineAsync(
            $"keeping the earlier flags: {ShellLine.Of(Kept.ToWords())}\n"
            + $"to drop one, delete its line in {HintFile.KeptFlags.PathIn(Former.Directory)}");
    }

    /// <summary>The settings that the machine takes from its cluster.</summary>
    /// <exception cref="FormatException">A typed flag would have no effect.</exception>
    private static FlagSet FindStored(FormerMachine former, FlagSet typed, FlagSet all)
    {
        string[] stored = StoredSettings.WithoutOwn(all, MachineLife.In(former.Directory).Read().SettingsInForce);
        return StoredSettings.FindConflicts(typed, stored).FirstOrDefault()?.Name[2..] is { } name
            ? throw new FormatException(
                $"the cluster has stored another {name}: change that with `keelson config set {name}=VALUE` on a "
                + $"master. To give only this machine another value, add {FlagNames.OwnSettings} {name}")
            : FlagSet.Parse(stored);
    }

    /// <summary>A machine that has been a node keeps its runtime, which has its pods and images.</summary>
    private static async Task<string> ChooseRuntimeAsync(FormerMachine former)
    {
        var pods = new FormerRuntime(former.Directory, TimeProvider.System);
        if ((former.FindRuntime() ?? await pods.FindAsync()) is { } known)
        {
            return known;
        }

        return pods.HasPods
            ? throw new IOException(
                $"{former.Directory} has pods, and does not say in which container runtime: name it with "
                + $"{FlagNames.Runtime}, such as {ContainerRuntimes.DefaultSockets[0]}")
            : OwnContainerd.Socket;
    }
}
