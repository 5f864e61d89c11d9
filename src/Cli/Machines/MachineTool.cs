using System.CommandLine;
using Keelson.Cli.Tools;
using Keelson.Client;

namespace Keelson.Cli.Machines;

/// <summary>Runs a command about the machines of a cluster, and reports what its API server says as an error.</summary>
internal static class MachineTool
{
    public static Option<string> DataDirectory() =>
        RoleOptions.Text("--data-dir", "./data", "The directory that holds everything of this machine.");

    public static Task<int> RunAsync(Func<Task> tool) => ToolRunner.RunAsync(async () =>
    {
        try
        {
            await tool();
            return ExitCode.Success;
        }
        catch (HttpRequestException exception)
        {
            throw new IOException($"the API server does not answer: {exception.Message}. Does it run?", exception);
        }
        catch (Exception exception) when (exception is ApiException or FormatException)
        {
            throw new IOException(exception.Message, exception);
        }
    });
}
