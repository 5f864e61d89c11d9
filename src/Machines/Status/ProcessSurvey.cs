using Keelson.Hosting.Local;
using Keelson.Store.Host.Disk;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Machines.Status;

/// <summary>
/// Finds the process that runs over a data directory by the lock that it holds. Trying to take that lock would be
/// simpler, and would keep a process out that is just starting.
/// </summary>
internal static class ProcessSurvey
{
    private const string Deleted = " (deleted)";

    public static ProcessFacts? Find(string directory)
    {
        using SafeFileHandle opened = LinuxDisk.OpenHandle(directory, LinuxCalls.ReadOnly);
        string real = TargetOf($"/proc/self/fd/{opened.DangerousGetHandle()}") ?? directory;
        string[] locks =
            [Path.Combine(real, MachineDirectory.LockFile), Path.Combine(real, "store", RealDisk.LockName)];
        return ListHolders().Where(id => FilesOf(id).Any(locks.Contains)).Select(Read).FirstOrDefault();
    }

    /// <summary>The variables of that process as NAME=VALUE; none if it does not run, or is another user's.</summary>
    public static string[] ReadEnvironment(string directory) =>
        TryRead(() => Find(directory) is { } found ? File.ReadAllText($"/proc/{found.Id}/environ") : null)?.Split('\0')
        ?? [];

    /// <summary>The data directories of the running machines of clusters that have several.</summary>
    public static string[] ListDirectories() =>
    [
        .. ListHolders().SelectMany(FilesOf).Where(static path => Path.GetFileName(path) == MachineDirectory.LockFile)
            .Select(static path => Path.GetDirectoryName(path)!).Distinct(),
    ];

    /// <summary>proc_locks(5): "1: FLOCK ADVISORY WRITE 4711 08:01:1234 0 EOF".</summary>
    private static IEnumerable<int> ListHolders() => File.ReadLines("/proc/locks")
        .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(static words => words is [_, "FLOCK", _, "WRITE", var id, ..] && int.TryParse(id, out int holder)
            ? holder
            : 0)
        .Where(static id => id > 0).Distinct();

    private static string[] FilesOf(int id) => TryRead(
        () => Directory.GetFileSystemEntries($"/proc/{id}/fd").Select(TargetOf).OfType<string>().ToArray()) ?? [];

    public static ProcessFacts? Read(int id) => TryRead(() => new ProcessFacts(
        id,
        IsPaused: File.ReadLines($"/proc/{id}/status").Any(
            static line => line.StartsWith("State:\tT", StringComparison.OrdinalIgnoreCase)),
        IsReplaced: TargetOf($"/proc/{id}/exe")?.EndsWith(Deleted, StringComparison.Ordinal) == true));

    private static T? TryRead<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or is another user's.
            return default;
        }
    }

    private static string? TargetOf(string link) => new FileInfo(link).LinkTarget;
}
