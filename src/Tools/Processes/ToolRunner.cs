using System.Net.Sockets;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Store;

namespace Keelson.Tools.Processes;

/// <summary>Runs a tool and reports expected errors as a line and an exit code, without a stack trace.</summary>
internal static class ToolRunner
{
    public static async Task<int> RunAsync(Func<Task<int>> tool)
    {
        try
        {
            return await tool();
        }
        catch (OperationCanceledException) when (StopSignals.WasReceived)
        {
            await Console.Error.WriteLineAsync("Error: canceled by a signal before it was done. It can be run again.");
            return ExitCode.Failure;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or StoreDamageException or DiskException or StoreException or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"Error: {DeniedAccess.Describe(exception)}");
            return ExitCode.Failure;
        }
    }

    /// <summary>Runs a tool that fails only by throwing.</summary>
    public static Task<int> RunAsync(Func<Task> tool) => RunAsync(() => SucceedAsync(tool()));

    /// <summary>Runs a tool that cleans up its partial work when it gets a signal.</summary>
    public static Task<int> RunAsync(Func<CancellationToken, Task> tool) =>
        RunAsync(() => tool(new StopSignals().Token));

    /// <summary>Runs a tool that checks a command line itself.</summary>
    public static Task<int> RunWithUsageAsync(Func<Task<int>> tool) => RunAsync(async () =>
    {
        try
        {
            return await tool();
        }
        catch (FormatException exception)
        {
            await Console.Error.WriteLineAsync(exception.Message);
            return ExitCode.Usage;
        }
    });

    /// <inheritdoc cref="RunWithUsageAsync(Func{Task{int}})"/>
    public static Task<int> RunWithUsageAsync(Func<Task> tool) => RunWithUsageAsync(() => SucceedAsync(tool()));

    /// <summary>Also reports the errors of an API server.</summary>
    public static Task<int> RunOnClusterAsync(Func<Task> tool) => RunAsync(() => OnClusterAsync(tool));

    /// <summary>Makes the errors of an API server, and of its configuration, expected ones.</summary>
    public static async Task OnClusterAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (HttpRequestException exception)
        {
            throw new IOException(DescribeFailedCall(exception), exception);
        }
        catch (Exception exception) when (exception is ApiException or FormatException)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    /// <summary>A refused certificate or a failed credential plugin is no sign of a server that is down.</summary>
    public static string DescribeFailedCall(HttpRequestException exception)
    {
        string cause = exception.Explain().TrimEnd('.');
        return exception.GetBaseException() is SocketException or TimeoutException
            || exception.HttpRequestError == HttpRequestError.ConnectionError
            ? $"the API server does not respond: {cause}. Is it running?"
            : $"the call to the API server failed: {cause}";
    }

    public static async Task<int> SucceedAsync(Task work)
    {
        await work;
        return ExitCode.Success;
    }
}
