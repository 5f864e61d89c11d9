using Keelson.Cli.Machines;
using Keelson.Store.Host.Disk;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Cli.Checkup;

/// <summary>
/// Finds the process that runs over a data directory by the lock that it holds. Trying to take that lock would be
/// simpler, and would keep a process out that is just starting.
/// </summary>
internal static class ProcessSurvey
{
    private const string Deleted = " (deleted)";

    public static ProcessFacts? Find(string directory)
    {
        using SafeFileHandle opened = RealDisk.OpenHandle(directory, LinuxCalls.ReadOnly);
        string real = TargetOf($"/proc/self/fd/{opened.DangerousGetHandle()}") ?? directory;
        string[] locks =
            [Path.Combine(real, MachineDirectory.LockFile), Path.Combine(real, "store", RealDisk.LockName)];
        // proc_locks(5): "1: FLOCK ADVISORY WRITE 4711 08:01:1234 0 EOF".
        return File.ReadLines("/proc/locks")
            .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(static words => words is [_, "FLOCK", _, "WRITE", var id, ..] && int.TryParse(id, out int holder)
                ? holder
                : 0)
            .Where(static id => id > 0).Distinct()
            .Select(id => Read(id, locks)).FirstOrDefault(static found => found is not null);
    }

    private static ProcessFacts? Read(int id, string[] locks)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"/proc/{id}/fd").Any(link => locks.Contains(TargetOf(link)))
                ? new ProcessFacts(
                    id,
                    IsPaused: File.ReadLines($"/proc/{id}/status").Any(
                        static line => line.StartsWith("State:\tT", StringComparison.OrdinalIgnoreCase)),
                    IsReplaced: TargetOf($"/proc/{id}/exe")?.EndsWith(Deleted, StringComparison.Ordinal) == true)
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // It has ended, or is another user's.
            return null;
        }
    }

    private static string? TargetOf(string link) => new FileInfo(link).LinkTarget;
}
