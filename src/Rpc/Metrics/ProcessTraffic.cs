namespace Keelson.Rpc.Metrics;

/// <summary>
/// The traffic of the process's network namespace, as Linux counts it and Prometheus' client libraries report it.
/// </summary>
internal static class ProcessTraffic
{
    private const string Counts = "/proc/self/net/netstat";
    private const string Group = "IpExt:";

    public static bool IsKnown => OperatingSystem.IsLinux() && File.Exists(Counts);

    /// <summary>The count of this name; 0 if there is none.</summary>
    /// <remarks>Each group has two lines, one with names and one with values in the same order.</remarks>
    public static long Read(string name)
    {
        string[][] lines =
        [
            .. File.ReadLines(Counts).Where(static line => line.StartsWith(Group, StringComparison.Ordinal))
                .Select(static line => line.Split(' ')),
        ];
        int index = lines.Length == 2 ? Array.IndexOf(lines[0], name) : -1;
        return index > 0 && index < lines[1].Length
            && long.TryParse(lines[1][index], NumberStyles.None, CultureInfo.InvariantCulture, out long count)
            ? count
            : 0;
    }
}
