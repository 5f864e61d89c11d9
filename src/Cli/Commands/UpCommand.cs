using System.CommandLine;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson up</c>: runs a master, and a node, in one process.</summary>
internal static class UpCommand
{
    public static Command Create()
    {
        var command = new Command("up", "Everything in one process, data in --data-dir.");
        UpFlags.AddTo(command);
        command.SetAction((flags, _) => RunAsync(UpFlags.Read(flags)));
        return command;
    }

    private static string? FindOverlap(UpSettings settings) =>
        ServiceRangeFlags.FindOverlap(settings.Flags, settings.ControlPlane.PodRanges)
        ?? BalancerRangeFlag.FindOverlap(
            settings.ControlPlane.BalancerPool,
            [.. settings.ControlPlane.PodRanges, .. ServiceRangeFlags.Read(settings.Flags)]);

    private static string? FindUselessFlag(UpSettings settings) =>
        settings.RemoteStore.ReadServers(settings.Flags).Length > 0
        && MasterStoreFlags.FindGiven(settings.Flags) is { } name
            ? $"{name} is for a store of its own: with {RemoteStoreFlags.EndpointsOfUp}, give it to that store"
            : null;

    private static async Task<int> RunAsync(UpSettings settings)
    {
        string directory = settings.Directory;
        if (File.Exists(Path.Combine(directory, "identity")))
        {
            await Console.Error.WriteLineAsync(
                $"{directory} is a store's own directory, as earlier versions had it; now it belongs into "
                + $"{directory}/store: mv {directory} {directory}.old && mkdir {directory} && "
                + $"mv {directory}.old {directory}/store");
            return ExitCode.Failure;
        }

        if ((FindOverlap(settings) ?? FindUselessFlag(settings)) is { } fault)
        {
            await Console.Error.WriteLineAsync(fault);
            return ExitCode.Usage;
        }

        return await new UpRun(settings).RunAsync();
    }
}
