using System.Text;
using Keelson.Base.Tasks;
using Keelson.Store;
using Keelson.Tools.Keys.Lines;
using Keelson.Tools.Keys.Sources;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Keys;

/// <summary>Runs a command of <c>keelson keys</c>, and turns the ways in which it ends into exit codes.</summary>
internal static class KeysRunner
{
    /// <param name="command">A signal cancels its token, so that it can remove its temporary files.</param>
    public static async Task<int> RunAsync(Func<CancellationToken, Task<int>> command)
    {
        // A console of Windows shows bytes in its code page, which outlasts the process.
        Encoding? former = OperatingSystem.IsWindows() ? TrySetEncoding(new UTF8Encoding(false)) : null;
        try
        {
            return await ToolRunner.RunWithUsageAsync(() => ExplainDenialAsync(command));
        }
        catch (OutputClosedException)
        {
            return ExitCode.Success;
        }
        finally
        {
            if (former is not null)
            {
                TrySetEncoding(former);
            }
        }
    }

    /// <summary>Closes the store after the command.</summary>
    public static async Task<int> ReadAsync(OpenedStore source, Func<Task<int>> command)
    {
        await using (source)
        {
            try
            {
                return await command();
            }
            catch (StoreException exception) when (exception.Error == StoreError.Compacted)
            {
                await Console.Error.WriteLineAsync($"Error: {exception.Message}{DescribeHistory(source.Store)}");
                return ExitCode.Compacted;
            }
        }
    }

    /// <summary>The usual advice is to take the files over, but these belong to a program that needs them.</summary>
    private static async Task<int> ExplainDenialAsync(Func<CancellationToken, Task<int>> command)
    {
        try
        {
            return await command(new StopSignals().Token);
        }
        catch (Exception exception) when (DeniedAccess.IsDenial(exception))
        {
            throw new IOException($"{exception.Message.TrimEnd('.')}: run this command as the user who owns that");
        }
    }

    private static string DescribeHistory(IKeelsonStore store)
    {
        try
        {
            return store.CompactRevision is { Value: > 0 } oldest ? $". The history begins at revision {oldest}" : "";
        }
        catch (Exception exception) when (exception is StoreException or IOException)
        {
            // A server tells only a user who may read all keys, and the error is complete without it.
            return "";
        }
    }

    /// <summary>Returns the former encoding; null if the process has no console.</summary>
    private static Encoding? TrySetEncoding(Encoding encoding)
    {
        try
        {
            Encoding former = Console.OutputEncoding;
            Console.OutputEncoding = encoding;
            return former;
        }
        catch (IOException)
        {
            // Without a console, the bytes reach a file or a pipe as they are.
            return null;
        }
    }
}
