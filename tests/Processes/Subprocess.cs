using System.ComponentModel;
using System.Diagnostics;

namespace Keelson.Processes;

/// <summary>Runs a program to its end. A program that is missing has the exit code 127, as in a shell.</summary>
public static class Subprocess
{
    private const int NotFound = 127;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public static ProcessResult Run(string program, params string[] arguments) =>
        Run(new ProcessStartInfo(program, arguments));

    /// <exception cref="TimeoutException">The program took too long, and was killed with its children.</exception>
    public static ProcessResult Run(ProcessStartInfo start, string input = "", TimeSpan? timeout = null) =>
        RunAsync(start, input, timeout).GetAwaiter().GetResult();

    public static Task<ProcessResult> RunAsync(string program, params string[] arguments) =>
        RunAsync(new ProcessStartInfo(program, arguments));

    /// <exception cref="TimeoutException">The program took too long, and was killed with its children.</exception>
    public static async Task<ProcessResult> RunAsync(
        ProcessStartInfo start, string input = "", TimeSpan? timeout = null)
    {
        start.RedirectStandardInput = true;
        try
        {
            using var process = new ChildProcess(start);
            process.Write(input);
            process.EndInput();
            return await process.WaitForEndAsync(timeout ?? Patience).ConfigureAwait(false);
        }
        catch (Win32Exception exception)
        {
            return new ProcessResult(NotFound, "", exception.Message);
        }
    }
}
