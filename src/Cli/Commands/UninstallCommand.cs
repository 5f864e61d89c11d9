using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Cli.Units;
using Keelson.Hosting.Installation;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Status;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson uninstall</c>: undoes <c>keelson setup</c>, or <c>install</c> of a master or node.</summary>
internal static class UninstallCommand
{
    public static Command Create()
    {
        var directory = Define.Flag<string?>("--data-dir", "Data directory. Defaults to that of the service.");
        var deletes = new Option<bool>("--delete-data")
        {
            Description = "Also delete this cluster's store, keys, volumes, images and backups in the data directory.",
            Arity = ArgumentArity.Zero,
        };
        var command = new Command("uninstall", "Remove the service with its pods, mounts, rules and links")
        {
            deletes, directory,
        };
        command.SetAction((flags, _) =>
            ToolRunner.RunAsync(() => RunAsync(Choose(flags.GetValue(directory)), flags.GetValue(deletes))));
        return command.WithExamples("""
            # Remove everything but the data; `keelson setup` goes on from there
            keelson uninstall

            # Remove the data too
            keelson uninstall --delete-data
            """);
    }

    /// <exception cref="IOException">This user cannot manage the machine's services.</exception>
    public static void RequireSystemd()
    {
        if (!Environment.IsPrivilegedProcess || !Systemctl.IsRunning)
        {
            throw new IOException(Systemctl.IsRunning
                ? "this changes the machine's services, and needs root: use sudo"
                : "systemd does not run here: start `keelson up` or `keelson join` under your own supervisor");
        }
    }

    /// <exception cref="IOException">The directory is not the service's, or is none of Keelson.</exception>
    private static string Choose(string? named)
    {
        string directory = named is null
            ? DataDirectories.FindOfService()
            : Path.TrimEndingDirectorySeparator(Path.GetFullPath(named));
        string? installed = DataDirectories.FindInstalled();
        if (installed is not null && installed != directory)
        {
            throw new IOException($"the installed service has {installed}, not {directory}: leave out --data-dir");
        }

        if (installed is null && named is not null && Directory.Exists(directory)
            && !OwnFiles.IsDataDirectory(directory))
        {
            throw new IOException(
                $"no master or node has its data in {directory}, so nothing was changed: name the directory that "
                + "`keelson setup` had as --data-dir");
        }

        return directory;
    }

    private static async Task<int> RunAsync(string directory, bool deletesData)
    {
        RequireSystemd();
        MachineFile? machine = MachineFile.Find(directory);
        bool hasData = Directory.Exists(directory)
            && (OwnFiles.IsDataDirectory(directory) || DataDirectories.FindInstalled() == directory);
        var former = FormerMachine.In(directory);
        await new Uninstallation(directory, ProcessHost.Console) { HasData = hasData }.RunAsync(former.FindRuntime());
        string data = $"There is no data in {directory}; --data-dir names another directory.";
        if (hasData)
        {
            data = deletesData ? await DeleteAsync(directory) : Keep(former, machine);
        }

        // Last: the unit tells a repetition where the data is.
        var folder = new UnitFolder(UnitFolder.Default);
        Array.ForEach(
            Array.FindAll([ContainerdUnit.Role, "up"], role => File.Exists(folder.PathOf(role))), folder.Remove);
        await new Systemctl(TimeProvider.System).RunAsync("daemon-reload");
        await Console.Out.WriteLineAsync($"Keelson is uninstalled. {data}");
        if (machine is not null)
        {
            await Console.Out.WriteLineAsync(
                $"Other masters, if there are any, expect {machine.Name} back until you run "
                + $"`keelson leave {machine.Name}` on one.");
        }

        return ExitCode.Success;
    }

    /// <returns>What stays.</returns>
    private static async Task<string> DeleteAsync(string directory)
    {
        await Console.Out.WriteLineAsync($"deleting the data in {directory}");
        string[] rest = new DataRemoval(directory).Run();
        DataDirectories.Forget(directory);
        return "The program and its configuration file stay." + (rest.Length == 0 ? ""
            : $"\nSo does what others made or you may still need, in {directory}: {string.Join(", ", rest)}.");
    }

    /// <summary>Records what only the unit knows.</summary>
    /// <returns>How to go on.</returns>
    private static string Keep(FormerMachine former, MachineFile? machine)
    {
        former.Record();
        DataDirectories.Remember(former.Directory);
        string setup = machine is { HasJoined: true } ? "keelson setup join" : "keelson setup";
        return $"The data stays in {former.Directory}: `{setup}` goes on from it, and --delete-data deletes it.";
    }
}
