using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>
/// The processes of a node: those that have its host name, and their descendants, which are the containers. Only those
/// of the <see cref="Sandbox"/> are visible.
/// </summary>
internal static class MachineProcesses
{
    /// <summary>Suspends them all, including those forked meanwhile, and returns their process ids.</summary>
    public static string[] Freeze(int known)
    {
        string machine = Describe($"{known}")?.Machine ?? throw new MemberEndedException($"process {known} has ended");
        HashSet<string> stopped = [];
        while (FindMore(machine, stopped) is [_, ..] more)
        {
            // kill fails if one process has exited, but still signals the others.
            Tool.TryRun("kill", ["-STOP", .. more]);
            stopped.UnionWith(more);
        }

        return [.. stopped];
    }

    private static string[] FindMore(string machine, HashSet<string> known) =>
    [
        .. from id in Directory.GetDirectories("/proc").Select(Path.GetFileName)
           where id.All(char.IsAsciiDigit) && !known.Contains(id)
           where Describe(id) is { } one && (one.Machine == machine || known.Contains(one.Parent))
           select id,
    ];

    /// <summary>Null if it has ended.</summary>
    private static (string? Machine, string Parent)? Describe(string id)
    {
        try
        {
            // The parent follows the name in brackets and the state (proc_pid_stat(5)).
            string stat = File.ReadAllText($"/proc/{id}/stat");
            return (new FileInfo($"/proc/{id}/ns/uts").LinkTarget, stat[stat.LastIndexOf(')')..].Split(' ')[2]);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
