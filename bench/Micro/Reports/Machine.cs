namespace Keelson.Bench.Micro.Reports;

/// <summary>The machine on which a figure was measured.</summary>
internal static class Machine
{
    /// <summary>Load averages of 1, 5 and 15 minutes: above the number of cores, wall times mean little.</summary>
    public static string Load() => string.Join(' ', File.ReadAllText("/proc/loadavg").Split(' ').Take(3));

    public static string Processor() => File.ReadLines("/proc/cpuinfo")
        .FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[^1].Trim()
        ?? "unknown";
}
