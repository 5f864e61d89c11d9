using Keelson.Tools.Stores;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson store snapshot status</c>: metadata of a backup, in the format of etcdutl.</summary>
internal static class SnapshotStatusCommand
{
    private static readonly Argument<string> FileArgument = new("file") { Description = "Snapshot file." };

    public static Command Create()
    {
        var form = new Option<string>("--write-out", "-w")
        {
            Description = "Output format.",
            DefaultValueFactory = static _ => "simple",
        };
        form.AcceptOnlyFromAmong("simple", "table", "json");
        var command = new Command("status", "Show the hash, revision and size of a snapshot") { FileArgument, form };
        command.SetAction((result, _) => ToolRunner.RunAsync(
            () => SnapshotSummary.PrintAsync(result.GetRequiredValue(FileArgument), result.GetRequiredValue(form))));
        return command;
    }
}
