using System.Globalization;
using Keelson.Processes;

namespace Keelson.Bench.Load.Servers;

/// <summary>
/// Counts system calls with <c>perf stat</c>. strace would slow the server, and so enlarge its batches.
/// </summary>
internal static class SystemCallRate
{
    private const string Calls = "raw_syscalls:sys_enter";

    /// <summary>Calls per second, over one second; null if perf is missing or may not count.</summary>
    public static double? TryMeasure(IEnumerable<int> processes)
    {
        string[] arguments = ["stat", "-x", ";", "-e", Calls, "-p", string.Join(',', processes), "--timeout", "1000"];
        return Parse(Subprocess.Run("perf", arguments).Errors);
    }

    /// <summary>Lines of value, unit and event (perf-stat(1), "CSV format").</summary>
    public static double? Parse(string report) =>
        report.Split('\n').Select(static line => line.Split(';'))
            .FirstOrDefault(static fields => fields.ElementAtOrDefault(2) == Calls) is [var text, ..]
        && double.TryParse(text, CultureInfo.InvariantCulture, out double calls) ? calls : null;
}
