using System.Net.Sockets;
using Keelson.Base.Seams;
using Keelson.Client;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Disk;

namespace Keelson.Cli.Output;

/// <summary>Runs a tool and reports expected errors as a line and an exit code, without a stack trace.</summary>
internal static class ToolRunner
{
    private static readonly string[] StoreFiles = ["log-*", "root-*"];

    public static async Task<int> RunAsync(Func<Task<int>> tool)
    {
        try
        {
            return await tool();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or StoreDamageException or DiskException or StoreException or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"Error: {exception.Message}");
            return ExitCode.Failure;
        }
    }

    /// <summary>The same for a tool that cleans up its partial work when it gets a signal.</summary>
    public static Task<int> RunAsync(Func<CancellationToken, Task<int>> tool) =>
        RunAsync(() => tool(new StopSignals().Token));

    /// <summary>The same for a tool that checks a command line itself.</summary>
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

    /// <summary>Opens the directory of a stopped store.</summary>
    /// <inheritdoc cref="RequireStore"/>
    public static IOwnedDisk OpenDirectory(string directory)
    {
        RequireStore(directory);
        return LogDirectory.Open(directory);
    }

    /// <summary>A wrong directory must not pass as an empty, and therefore healthy, store.</summary>
    /// <exception cref="IOException">The directory does not exist, or no store is in it.</exception>
    public static void RequireStore(string directory)
    {
        if (File.Exists(directory))
        {
            throw new IOException(
                $"{directory} is a file: expected a store's data directory; a backup is checked by "
                + "`keelson store snapshot status`");
        }

        if (!Directory.Exists(directory))
        {
            throw new IOException(File.Exists(directory)
                ? $"{directory} is a file: expected a data directory. `keelson store snapshot status` reads a backup"
                : $"{directory} does not exist");
        }

        if (!StoreFiles.Append(LogLink.InData).Any(pattern => Directory.EnumerateFiles(directory, pattern).Any()))
        {
            throw new IOException(
                $"there is no store in {directory}: expected files {string.Join(" or ", StoreFiles)}");
        }
    }

    /// <summary>Also reports the errors of an API server.</summary>
    public static Task<int> RunOnClusterAsync(Func<Task> tool) => RunAsync(async () =>
    {
        try
        {
            await tool();
            return ExitCode.Success;
        }
        catch (HttpRequestException exception)
        {
            throw new IOException(DescribeFailedCall(exception), exception);
        }
        catch (Exception exception) when (exception is ApiException or FormatException)
        {
            throw new IOException(exception.Message, exception);
        }
    });

    /// <summary>A refused certificate or a failed credential plugin is no sign of a server that is down.</summary>
    public static string DescribeFailedCall(HttpRequestException exception)
    {
        string cause = exception.Explain().TrimEnd('.');
        return exception.GetBaseException() is SocketException or TimeoutException
            || exception.HttpRequestError == HttpRequestError.ConnectionError
            ? $"the API server does not respond: {cause}. Is it running?"
            : $"the call to the API server failed: {cause}";
    }
}
