using Keelson.Hosting.Stores;
using Keelson.Tools.Migration;
using Keelson.Tools.Progress;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson store snapshot save</c>: downloads a backup from a running server, which can be etcd.</summary>
internal static class SnapshotSaveCommand
{
    private static readonly Argument<string> FileArgument = new("file") { Description = "File to write." };

    private static readonly Option<string> Endpoint = new("--endpoint", "--endpoints")
    {
        Description = "URL of the server.",
        DefaultValueFactory = static _ => "http://127.0.0.1:2379",
    };

    public static Command Create()
    {
        var server = new ServerFlags("");
        var command = new Command("save", "Save a snapshot of a running server") { FileArgument, Endpoint };
        server.AddTo(command);
        command.SetAction((flags, _) => ToolRunner.RunAsync(stop => RunAsync(
            server.Read(flags, flags.GetRequiredValue(Endpoint)),
            flags.GetRequiredValue(FileArgument),
            stop)));
        return command;
    }

    private static async Task<int> RunAsync(ServerAddress server, string file, CancellationToken cancellationToken)
    {
        using ServerConnection connection = await server.ConnectAsync(cancellationToken);
        string version = await SnapshotDownload.RunAsync(connection, file, new DownloadProgress(), cancellationToken);
        await Console.Out.WriteLineAsync($"Snapshot saved at {file}");
        if (version.Length > 0)
        {
            await Console.Out.WriteLineAsync($"Server version {version}");
        }

        return ExitCode.Success;
    }
}
