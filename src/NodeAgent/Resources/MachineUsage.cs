namespace Keelson.NodeAgent.Resources;

/// <summary>What the whole machine uses (proc(5)).</summary>
/// <param name="StartedAt">When it was booted.</param>
/// <param name="CpuTime">The time used on all processors since then.</param>
/// <param name="Memory">The lines of /proc/meminfo, in bytes.</param>
internal sealed record MachineUsage(DateTimeOffset StartedAt, TimeSpan CpuTime, Dictionary<string, long> Memory)
{
    /// <summary>The memory in use, including caches.</summary>
    public long UsedMemory => Memory["MemTotal"] - Memory["MemFree"];

    /// <summary>Excludes inactive file pages, as for a cgroup.</summary>
    public long WorkingSet => UsedMemory - Memory["Inactive(file)"];

    public long UsedSwap => Memory["SwapTotal"] - Memory["SwapFree"];

    public static MachineUsage Read()
    {
        const int MillisecondsPerTick = 10;
        Dictionary<string, long[]> lines = ReadNumbers("/proc/stat", static name => name is "cpu" or "btime");
        // user, nice, system, idle, iowait, irq, softirq
        long[] ticks = lines["cpu"];
        return new MachineUsage(
            DateTimeOffset.FromUnixTimeSeconds(lines["btime"][0]),
            TimeSpan.FromMilliseconds((ticks[0] + ticks[1] + ticks[2] + ticks[5] + ticks[6]) * MillisecondsPerTick),
            ReadMemory());
    }

    /// <summary>By the names of /proc/meminfo, in bytes.</summary>
    public static Dictionary<string, long> ReadMemory() => ReadNumbers("/proc/meminfo", static _ => true)
        .ToDictionary(static line => line.Key, static line => line.Value[0] * 1024);

    /// <summary>Threads count as processes (kubernetes, pkg/kubelet/stats/pidlimit/pidlimit_linux.go).</summary>
    public static (long Count, long Max) ReadProcesses()
    {
        static long Parse(string text) => long.Parse(text, CultureInfo.InvariantCulture);
        static long Limit(string name) => Parse(File.ReadAllText($"/proc/sys/kernel/{name}"));

        // "0.20 0.18 0.12 1/80 11206": one of 80 is running.
        long count = Parse(File.ReadAllText("/proc/loadavg").Split(' ', '/')[4]);
        return (count, Math.Min(Limit("pid_max"), Limit("threads-max")));
    }

    private static Dictionary<string, long[]> ReadNumbers(string path, Func<string, bool> isWanted) =>
        File.ReadLines(path).Select(static line => line.Split([':', ' '], StringSplitOptions.RemoveEmptyEntries))
            .Where(words => isWanted(words[0]))
            .ToDictionary(static words => words[0], static words => words.Skip(1).Where(static word => word != "kB")
                .Select(static word => long.Parse(word, CultureInfo.InvariantCulture)).ToArray());
}
