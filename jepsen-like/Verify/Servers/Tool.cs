using Keelson.Processes;

namespace Keelson.Chaos.Servers;

/// <summary>Runs the system's own programs.</summary>
internal static class Tool
{
    /// <returns>What it printed.</returns>
    /// <exception cref="InvalidOperationException">The program failed; the message has what it printed.</exception>
    public static string Run(string program, params string[] arguments)
    {
        ProcessResult result = Subprocess.Run(program, arguments);
        return result.Succeeded
            ? result.Text
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {result.Text.Trim()}");
    }

    /// <summary>Whether it succeeded.</summary>
    public static bool TryRun(string program, params string[] arguments) =>
        Subprocess.Run(program, arguments).Succeeded;

    /// <summary>What it printed, even if it failed.</summary>
    public static string ReadOutput(string program, params string[] arguments) =>
        Subprocess.Run(program, arguments).Text;
}
