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
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = new Process { StartInfo = start };
        try
        {
            process.Start();
            // Unlike a ChildProcess, this keeps the line ends as they were printed.
            Task<string[]> printed =
                Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            process.StandardInput.Write(input);
            process.StandardInput.Close();
            await Task.WhenAll(printed, process.WaitForExitAsync()).WaitAsync(timeout ?? Patience)
                .ConfigureAwait(false);
            string[] streams = await printed;
            return new ProcessResult(process.ExitCode, streams[0], streams[1]);
        }
        catch (Win32Exception exception)
        {
            return new ProcessResult(NotFound, "", exception.Message);
        }
        catch (TimeoutException exception)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{start.FileName} did not end within {timeout ?? Patience}", exception);
        }
    }
}
