using System.CommandLine;
using Keelson.Cli.Output;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson store inspect</c>: roots, segments, sizes and revisions of a stopped store.</summary>
internal static class InspectCommand
{
    public static Command Create()
    {
        var directory = new Argument<string>("data-dir") { Description = "Data directory of a stopped store." };
        var command = new Command("inspect", "Show the files, sizes and revisions of a stopped store") { directory };
        command.SetAction((result, _) => ToolRunner.RunAsync(() => RunAsync(result.GetRequiredValue(directory))));
        return command;
    }

    private static async Task<int> RunAsync(string directory)
    {
        using IOwnedDisk disk = ToolRunner.OpenDirectory(directory);
        foreach (string line in StoreInspection.Describe(disk))
        {
            await Console.Out.WriteLineAsync(line);
        }

        return ExitCode.Success;
    }
}
