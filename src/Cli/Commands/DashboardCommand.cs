using System.ComponentModel;
using System.Diagnostics;
using Keelson.Client.Connections;
using Keelson.Dashboard;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson dashboard</c>: the cluster in a browser, on loopback.</summary>
internal static class DashboardCommand
{
    private static readonly UserFlags User = new();

    private static readonly Option<string?> Namespace =
        new("--namespace", "-n") { Description = "Show only this namespace, for users whose rights end there." };

    private static readonly Option<int> Port = Define.Port<int>("--port", "Port on 127.0.0.1; 0 picks a free port.");

    private static readonly Option<bool> WithoutBrowser =
        Define.Flag<bool>("--no-browser", "Print the link without opening it.");

    public static Command Create()
    {
        var command = new Command("dashboard", "Show the cluster and its history in a browser");
        command.AddFlags(HelpGroup.Common, [Namespace, Port, WithoutBrowser, .. User.All]);
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() => RunAsync(flags)));
        return command.WithExamples("""
            # Open the cluster of the current kubeconfig
            keelson dashboard

            # On a server, for a browser behind `ssh -L 8080:127.0.0.1:8080`
            keelson dashboard --port 8080 --no-browser
            """);
    }

    private static async Task RunAsync(ParseResult flags)
    {
        ServerAccess access = User.Read(flags);
        var signals = new StopSignals();
        await using DashboardServer server = await DashboardServer.StartAsync(
            new DashboardOptions(UserFlags.Connect(access), access.Server.Authority)
            {
                Namespace = flags.GetValue(Namespace) ?? "",
                Undo = User.PinCluster(flags),
                Port = flags.GetValue(Port),
                LinkRenewed = static link =>
                    Console.WriteLine($"\nThat link is used up. For another browser:\n  {link}"),
            });
        Uri link = server.Link;
        await Console.Out.WriteLineAsync($"""
            The dashboard of {access.Server.Authority}, read-only and with your rights:
              {link}

            The link works once. Ctrl+C stops the dashboard.
            """);
        using LinkFile? opened = flags.GetValue(WithoutBrowser) ? null : await TryOpenAsync(link);
        await signals.Received;
    }

    /// <summary>Without a display, xdg-open would start a text browser in this terminal and use the link up.</summary>
    private static async Task<LinkFile?> TryOpenAsync(Uri link)
    {
        string[] displays = ["DISPLAY", "WAYLAND_DISPLAY"];
        if (OperatingSystem.IsLinux()
            && displays.All(static name => Environment.GetEnvironmentVariable(name) is null or ""))
        {
            return null;
        }

        LinkFile? file = null;
        try
        {
            file = LinkFile.Create(link);
            Process.Start(OperatingSystem.IsLinux() ? "xdg-open" : "open", [file.Path]).Dispose();
        }
        catch (Exception exception) when (exception is Win32Exception or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"No browser was started: {exception.Message}");
        }

        return file;
    }
}
