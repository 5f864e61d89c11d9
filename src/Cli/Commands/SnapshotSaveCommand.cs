using Keelson.Hosting.Stores;
using Keelson.Tools.Migration;
using Keelson.Tools.Progress;
using Keelson.Tools.Stores;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson store snapshot save</c>: backs up a directory, or a server, which can be etcd.</summary>
internal static class SnapshotSaveCommand
{
    private static readonly Argument<string> FileArgument = new("file") { Description = "File to write." };

    private static readonly Option<string> Endpoint = new("--endpoint", "--endpoints")
    {
        Description = "URL of the server.",
        DefaultValueFactory = static _ => "http://127.0.0.1:2379",
    };

    private static readonly Option<string?> DataDirectory =
        Define.Folder("--data-dir", "Directory of a stopped store, or of lost writes, to read instead of a server.");

    public static Command Create()
    {
        var server = new ServerFlags("");
        var command = new Command("save", "Save a snapshot of a running server, or of a stopped store")
        {
            FileArgument, Endpoint, DataDirectory,
        };
        server.AddTo(command);
        command.SetAction((flags, _) => flags.GetValue(DataDirectory) is { } directory
            ? ToolRunner.RunWithUsageAsync(() => SaveStoppedAsync(flags, directory))
            : ToolRunner.RunAsync(stop => RunAsync(
                server.Read(flags, flags.GetRequiredValue(Endpoint)), flags.GetRequiredValue(FileArgument), stop)));
        return command;
    }

    private static async Task SaveStoppedAsync(ParseResult flags, string directory)
    {
        if (flags.GetResult(Endpoint) is { Implicit: false })
        {
            throw new FormatException("expected --endpoint or --data-dir, found both");
        }

        string file = flags.GetRequiredValue(FileArgument);
        await StoppedStore.SaveAsync(StoppedStore.Locate(directory), file, new StopSignals().Token);
        await Console.Out.WriteLineAsync($"Snapshot saved at {file}");
    }

    private static async Task RunAsync(ServerAddress server, string file, CancellationToken cancellationToken)
    {
        using ServerConnection connection = await server.ConnectAsync(cancellationToken);
        string version = await SnapshotDownload.RunAsync(connection, file, new DownloadProgress(), cancellationToken);
        await Console.Out.WriteLineAsync($"Snapshot saved at {file}", CancellationToken.None);
        if (version.Length > 0)
        {
            await Console.Out.WriteLineAsync($"Server version {version}", CancellationToken.None);
        }
    }
}
