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
            Description = "Also delete the store, keys, volumes, images and backups in the data directory.",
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

    private static string Choose(string? named)
    {
        string? installed = DataDirectories.FindInstalled();
        named = named is null ? null : Path.TrimEndingDirectorySeparator(Path.GetFullPath(named));
        return named is null || installed is null || named == installed
            ? named ?? installed ?? DataDirectories.OfServers
            : throw new IOException($"the installed service has {installed}, not {named}: leave out --data-dir");
    }

    private static async Task<int> RunAsync(string directory, bool deletesData)
    {
        RequireSystemd();
        MachineFile? machine = MachineFile.Find(directory);
        var removal = new Uninstallation(directory, ProcessHost.Console);
        await removal.RunAsync();
        if (deletesData)
        {
            await Console.Out.WriteLineAsync($"deleting the data in {directory}");
            removal.DeleteData();
        }

        // Last: the unit tells a repetition where the data is.
        var folder = new UnitFolder(UnitFolder.Default);
        Array.ForEach(
            Array.FindAll([ContainerdUnit.Role, "up"], role => File.Exists(folder.PathOf(role))), folder.Remove);
        await new Systemctl(TimeProvider.System).RunAsync("daemon-reload");
        await Console.Out.WriteLineAsync($"Keelson is uninstalled. {Describe(directory, machine, deletesData)}");
        return ExitCode.Success;
    }

    private static string Describe(string directory, MachineFile? machine, bool isDeleted) =>
        (isDeleted || !Directory.Exists(directory) ? "The program and its configuration file stay."
            : $"The data stays in {directory}: `keelson setup{(machine?.HasJoined == true ? " join" : "")}` goes on "
                + "from it, and --delete-data deletes it.")
        + (machine is null ? "" : $"\nOther masters, if there are any, expect {machine.Name} back until you run "
            + $"`keelson leave {machine.Name}` on one.");
}
