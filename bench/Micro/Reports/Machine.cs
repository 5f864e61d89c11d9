using Keelson.Processes;

namespace Keelson.Bench.Micro.Reports;

/// <summary>The machine and commit on which a figure was measured.</summary>
internal static class Machine
{
    /// <summary>Load averages of 1, 5 and 15 minutes: above the number of cores, wall times mean little.</summary>
    public static string Load() => string.Join(' ', File.ReadAllText("/proc/loadavg").Split(' ').Take(3));

    public static string Processor() => File.ReadLines("/proc/cpuinfo")
        .FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[^1].Trim()
        ?? "unknown";

    /// <summary>The checked-out commit, with "+" when there are changes; "unknown" outside a repository.</summary>
    public static string Commit()
    {
        string commit = Git("rev-parse", "--short=12", "HEAD");
        // The results that earlier runs appended do not change what is measured.
        bool changed = Git("status", "--porcelain", "-uno", "--", ":/", ":/!bench/results").Length > 0;
        return commit.Length == 0 ? "unknown" : changed ? commit + "+" : commit;
    }

    private static string Git(params string[] arguments) =>
        Subprocess.Run("git", arguments) is { Succeeded: true } git ? git.Output.Trim() : "";
}
