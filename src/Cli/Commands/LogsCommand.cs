using Keelson.Hosting.Local;
using Keelson.Machines.Installation;
using Keelson.Machines.Status;
using Keelson.Machines.Support;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson logs</c>: shows any machine's journal on a master.</summary>
internal static class LogsCommand
{
    private const int DefaultLines = 200;

    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        var machine = new Argument<string>("machine") { Description = "Its name, as `keelson status` shows it." };
        Option<string> directory = Define.DataDirectory();
        Option<int> lines = new Option<int>("--lines", "-n") { Description = "Number of lines to show, from the end." }
            .WithDefault(DefaultLines).Between(1, SupportPages.LinesMax, $"1 to {SupportPages.LinesMax}");
        Option<string> since = Define.Duration("--since", "0", "Show no lines older than this, such as 10m. 0 is any.");
        Option<bool> all = Define.Switch("--all", "Also show the kernel and all other services.");
        var command = new Command("logs", "Show a machine's log, also behind a router (run on a master)")
        {
            machine, lines, since, all, directory,
        };
        command.SetAction((flags, _) => ToolRunner.RunAsync(() => PrintAsync(
            flags.FindDataDirectory(directory),
            flags.GetRequiredValue(machine),
            SupportPages.LogPath(flags.GetValue(lines), flags.ReadDuration(since), flags.GetValue(all)))));
        return command.WithExamples("""
            # See what Keelson and containerd have logged on a node
            keelson logs shop-7 --since 10m
            """);
    }

    private static async Task PrintAsync(string directory, string machine, string path)
    {
        SupportRequests.RequireMaster(directory, "logs");
        ProxyVariables.Adopt(directory);
        var survey = new MachineSurvey(directory, SurveyTimeout, TimeProvider.System) { AsksNode = static _ => false };
        using var requests = new SupportRequests(await survey.RunAsync(), TimeProvider.System);
        (string? log, QueryFailure? error) = await requests.ReadAsync(machine, path);
        string[] lines = log?.TrimEnd('\n').Split('\n')
            ?? throw new IOException(Finding.Printable($"the log of {machine} cannot be read: {error}"));
        await Console.Out.WriteLineAsync(string.Join('\n', lines.Select(Finding.Printable)));
    }
}
