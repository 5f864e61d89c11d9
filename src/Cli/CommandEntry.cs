using System.CommandLine.Help;
using Keelson.EtcdServer.Logging;

namespace Keelson.Cli;

/// <summary>What <c>keelson</c> and <c>keelson-store</c> do around any command.</summary>
internal static class CommandEntry
{
    private const string Description = "Keelson runs a Kubernetes cluster and an etcd-compatible key-value store";

    /// <summary>
    /// By default System.CommandLine ends the process two seconds after a signal. Commands need longer to stop in
    /// order.
    /// </summary>
    private static readonly InvocationConfiguration Running = new() { ProcessTerminationTimeout = null };

    public static void PrepareProcess()
    {
        // A failure to write progress or errors to stderr must not end the command.
        Console.SetError(
            new StreamWriter(LogTargets.Open(["stderr"], null, TimeProvider.System)) { AutoFlush = true });
        // .NET looks for certificates in the user's home for each chain, and throws if there is none.
        if (OperatingSystem.IsLinux() && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME"))
            && Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is "" or "/")
        {
            Environment.SetEnvironmentVariable("HOME", "/");
        }
    }

    public static RootCommand RootOf(params Command[] commands)
    {
        var root = new RootCommand(Description);
        Array.ForEach(commands, root.Add);
        root.Options.OfType<HelpOption>().Single().Action = new HelpPage();
        return root;
    }

    public static async Task<int> RunAsync(ParseResult result) =>
        await LineChecks.ReportAsync(result) ?? await result.InvokeAsync(Running);
}
