using System.CommandLine;
using Keelson.Cli.Output;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson store verify</c>: reads a stopped store completely and lists damage.</summary>
internal static class VerifyCommand
{
    public static Command Create()
    {
        var directory = new Argument<string>("data-dir") { Description = "Data directory of a stopped store." };
        var command = new Command("verify", "Check a stopped store for corruption, without changing it") { directory };
        command.SetAction((result, _) => ToolRunner.RunAsync(() => RunAsync(result.GetRequiredValue(directory))));
        return command;
    }

    private static async Task<int> RunAsync(string directory)
    {
        using IOwnedDisk disk = ToolRunner.OpenDirectory(directory);
        IReadOnlyList<string> damages = StoreVerification.Run(disk, Console.Out.WriteLine);
        foreach (string damage in damages)
        {
            await Console.Error.WriteLineAsync($"DAMAGE {damage}");
        }

        await Console.Out.WriteLineAsync(damages.Count == 0 ? "sound" : $"{damages.Count} damages");
        return damages.Count == 0 ? ExitCode.Success : ExitCode.Failure;
    }
}
