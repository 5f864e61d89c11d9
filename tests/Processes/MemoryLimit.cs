using System.Globalization;

namespace Keelson.Processes;

/// <summary>
/// Limits the memory of a process by a control group (version 2, or the memory controller of version 1) if that is
/// permitted. Otherwise only the runtime is told the limit, and the test measures the memory.
/// </summary>
public sealed class MemoryLimit : IDisposable
{
    private const string Mount = "/sys/fs/cgroup";

    private readonly string? _group;

    private MemoryLimit(long bytes, string? group)
    {
        Bytes = bytes;
        _group = group;
    }

    public long Bytes { get; }

    /// <summary>True if the kernel enforces the limit; otherwise it only applies to the runtime's heap.</summary>
    public bool IsEnforced => _group is not null;

    /// <summary>Number of processes that the kernel killed for exceeding the limit.</summary>
    public long KillsCount => _group is null ? 0 : ReadCounter(
        File.Exists(Path.Combine(_group, "memory.events")) ? "memory.events" : "memory.oom_control", "oom_kill");

    public static MemoryLimit Create(long bytes)
    {
        string name = $"keelson-test-{Environment.ProcessId}-{Guid.NewGuid():N}";
        foreach ((string controller, string file) in new[] { ("", "memory.max"), ("memory", "memory.limit_in_bytes") })
        {
            if (OwnGroup(controller) is { } parent && TryCreate(Path.Combine(parent, name), file, bytes))
            {
                return new MemoryLimit(bytes, Path.Combine(parent, name));
            }
        }

        return new MemoryLimit(bytes, null);
    }

    /// <summary>Returns a command that enters the group and then replaces itself by the program.</summary>
    public (string Program, string[] Arguments) Wrap(IEnumerable<string> command) => _group is null
        ? ("env", [$"DOTNET_GCHeapHardLimit={Bytes:x}", .. command])
        : ("sh",
        [
            "-c", "echo $$ > \"$0\" && exec \"$@\"", Path.Combine(_group, "cgroup.procs"), .. command,
        ]);

    public void Dispose()
    {
        if (_group is not null)
        {
            // The directory can only be removed after the last process has ended (rmdir(2)).
            SpinWait.SpinUntil(() => TryRemove(_group), TimeSpan.FromSeconds(10));
        }
    }

    /// <summary>The directory of this process' own group; null without that hierarchy.</summary>
    private static string? OwnGroup(string controller)
    {
        foreach (string line in File.ReadLines("/proc/self/cgroup"))
        {
            string[] parts = line.Split(':', 3);
            if (parts[1] == controller)
            {
                string folder = Path.Combine(Mount, controller) + parts[2];
                return Directory.Exists(folder) ? folder : null;
            }
        }

        return null;
    }

    private static bool TryCreate(string group, string limitFile, long bytes)
    {
        try
        {
            Directory.CreateDirectory(group);
            // Missing if the parent does not delegate the memory controller.
            if (File.Exists(Path.Combine(group, limitFile)))
            {
                File.WriteAllText(Path.Combine(group, limitFile), bytes.ToString(CultureInfo.InvariantCulture));
                return true;
            }

            Directory.Delete(group);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            TryRemove(group);
        }

        return false;
    }

    private static bool TryRemove(string group)
    {
        try
        {
            Directory.Delete(group);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return !Directory.Exists(group);
        }
    }

    private long ReadCounter(string file, string name) => File.ReadLines(Path.Combine(_group!, file))
        .Select(line => line.Split(' '))
        .Where(words => words[0] == name)
        .Select(words => long.Parse(words[1], CultureInfo.InvariantCulture))
        .FirstOrDefault();
}
