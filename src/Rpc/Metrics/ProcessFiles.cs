namespace Keelson.Rpc.Metrics;

/// <summary>How many files this process has open, and may have open, as Linux reports it.</summary>
public static class ProcessFiles
{
    private const string OpenFiles = "/proc/self/fd";
    private const string Limits = "/proc/self/limits";

    /// <summary>False where the system does not report it.</summary>
    public static bool AreKnown => OperatingSystem.IsLinux() && Directory.Exists(OpenFiles);

    public static long CountOpen() => Directory.EnumerateFileSystemEntries(OpenFiles).LongCount();

    /// <summary>Zero when the system reports no limit or sets none.</summary>
    public static long ReadLimit() => ReadLimit("Max open files");

    /// <summary>How much virtual memory the process may have; zero without a limit.</summary>
    internal static long ReadMemoryLimit() => ReadLimit("Max address space");

    private static long ReadLimit(string name)
    {
        string? line = File.ReadLines(Limits).FirstOrDefault(text => text.StartsWith(name, StringComparison.Ordinal));
        string[] parts = line?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return parts.Length > 3 && long.TryParse(parts[3], NumberStyles.None, null, out long limit) ? limit : 0;
    }
}
