using System.Diagnostics;

namespace Keelson.Chaos.Servers;

/// <summary>Runs the system's own programs.</summary>
internal static class Tool
{
    /// <returns>What it printed.</returns>
    /// <exception cref="InvalidOperationException">The program failed; the message has what it printed.</exception>
    public static string Run(string program, params string[] arguments)
    {
        string output = Start(program, arguments, out int exitCode);
        return exitCode == 0 ? output
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {output.Trim()}");
    }

    /// <summary>Whether it succeeded.</summary>
    public static bool TryRun(string program, params string[] arguments)
    {
        Start(program, arguments, out int exitCode);
        return exitCode == 0;
    }

    /// <summary>What it printed, even if it failed.</summary>
    public static string ReadOutput(string program, params string[] arguments) => Start(program, arguments, out _);

    private static string Start(string program, string[] arguments, out int exitCode)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            using Process process = Process.Start(start)!;
            string output = process.StandardOutput.ReadToEnd() + process.StandardError.ReadToEnd();
            process.WaitForExit();
            exitCode = process.ExitCode;
            return output;
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            exitCode = -1;
            return exception.Message;
        }
    }
}
