using Keelson.Hosting.Local;
using Keelson.Machines;
using Keelson.Tools.Machines;
using Keelson.Tools.Serving;
using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson join</c>: makes this machine a node or a master of a cluster, and runs it, as <c>keelson node</c> or
/// <c>keelson up</c>. If the directory has already joined, it just runs.
/// </summary>
internal static class JoinCommand
{
    public static Command Create()
    {
        var command = new Command("join", "Join this machine as a node, master or arbiter, and run it");
        JoinFlags.AddTo(command);
        command.SetAction((flags, _) => RunAsync(flags));
        return command.WithExamples("""
            # Join as a node; `keelson token create` on a master prints this command
            keelson join 192.168.1.5:6443 --token TOKEN --ca-hash HASH

            # Start a machine that has already joined
            keelson join --data-dir /var/lib/keelson
            """);
    }

    private static async Task<int> RunAsync(ParseResult line)
    {
        var machine = new MachineFlags(line.RootCommandResult.Command);
        MachineSettings? settings = null;
        int code = await ToolRunner.RunOnClusterAsync(
            async () => settings = await new MachineJoin(machine.ReadJoin(line), UpFlags.Shared).RunAsync());
        if (settings is null || JoinFlags.ReadOnlyPrepares(line))
        {
            return code;
        }

        ParseResult flags = machine.Bind(settings);
        if (await LineChecks.ReportAsync(flags) is { } refusal)
        {
            return refusal;
        }

        if (settings.IsMaster)
        {
            return await UpCommand.RunAsync(flags, settings);
        }

        var stored = new SettingsFlags(flags, settings.DataDirectory, settings.Role);
        if (settings.IsArbiter)
        {
            ArbiterOptions arbiter =
                ArbiterFlags.Read(stored.Effective, settings) with { Settings = stored.Describe() };
            return await HeldMachine.TryRunAsync(arbiter.DataDirectory, arbiter.Listen)
                ?? await ArbiterRunner.RunAsync(arbiter);
        }

        // A node does not lock its directory itself.
        await using FileStream? held = MachineDirectory.TryHold(settings.DataDirectory);
        return await NodeCommand.RunAsync(stored.Effective, settings.JoinedTracking, stored.Describe());
    }
}
