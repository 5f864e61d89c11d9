using System.CommandLine;
using System.CommandLine.Help;
using Keelson.Chaos.Reporting;

namespace Keelson.Chaos.Commands;

/// <summary>The tool's command line.</summary>
internal static class VerifyCommand
{
    public const string Name = "keelson-verify";

    /// <summary>Returns the exit code: see <see cref="RunRecord.ExitCode"/>.</summary>
    public static async Task<int> RunAsync(string[] words, CancellationToken stopping)
    {
        Command root = new(Name, "Measures a server with the API of etcd or Kubernetes, and checks its guarantees")
        {
            new BenchCommand(), new ChaosCommand(), new HistoriesCommand(), new HelpOption(), new VersionOption(),
        };
        ParseResult line = root.Parse(words is [] ? ["--help"] : words);
        try
        {
            return line.Errors is [var first, ..]
                ? throw new ArgumentException($"{first.Message} (--help lists the options)")
                : await line.InvokeAsync(
                    new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null }, stopping);
        }
        catch (Exception refusal) when (
            refusal is ArgumentException or FormatException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"error: {refusal.Message}", CancellationToken.None);
            return RunRecord.Inconclusive;
        }
    }
}
