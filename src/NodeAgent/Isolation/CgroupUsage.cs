namespace Keelson.NodeAgent.Isolation;

/// <summary>
/// Reads what a cgroup has used, of version 1 or 2, by cAdvisor's rules (google/cadvisor,
/// container/libcontainer/handler.go). A group may go at any time, so what is missing reads as nothing.
/// </summary>
internal sealed class CgroupUsage(string mount, bool isUnified, string group)
{
    private const double Micro = 1e-6;
    private const double Nano = 1e-9;

    /// <summary>Version 1 shows no limit as the largest multiple of the page size.</summary>
    private const long NoLimit = 1L << 62;

    public string Group => group;

    public bool Exists => Directory.Exists(FolderOf("cpu"));

    public double CpuSeconds => isUnified ? Cpu["usage_usec"] * Micro : Number("cpuacct", "cpuacct.usage") * Nano;

    /// <summary>In microseconds; the quota is 0 without a limit.</summary>
    public (long Quota, long Period) CpuLimit => isUnified
        ? Lines("cpu", "cpu.max") is [[var quota, var period]] ? (NumberOf(quota), NumberOf(period)) : default
        : (Math.Max(0, Number("cpu", "cpu.cfs_quota_us")), Number("cpu", "cpu.cfs_period_us"));

    /// <summary>With threads. The limit is 0 if there is none.</summary>
    public (long Count, long Limit) Tasks => (Number("pids", "pids.current"), Number("pids", "pids.max"));

    public long Periods => Cpu["nr_periods"];

    public long ThrottledPeriods => Cpu["nr_throttled"];

    public double ThrottledSeconds => isUnified ? Cpu["throttled_usec"] * Micro : Cpu["throttled_time"] * Nano;

    public long Memory => Number("memory", isUnified ? "memory.current" : "memory.usage_in_bytes");

    public long WorkingSet => Math.Max(0, Memory - MemoryOf("inactive_file", "total_inactive_file"));

    public long Anonymous => MemoryOf("anon", "total_rss");

    public long Cache => MemoryOf("file", "total_cache");

    public long Swap => isUnified ? Number("memory", "memory.swap.current") : MemoryStat["total_swap"];

    /// <summary>0 for none.</summary>
    public long MemoryLimit =>
        Number("memory", isUnified ? "memory.max" : "memory.limit_in_bytes") is < NoLimit and var limit ? limit : 0;

    /// <summary>One of the group's own processes; 0 if it has none.</summary>
    public long ProcessId => Number("cpu", "cgroup.procs");

    private Table Cpu => field ??= new Table(Lines("cpu", "cpu.stat"));

    private Table MemoryStat => field ??= new Table(Lines("memory", "memory.stat"));

    /// <summary>The lines of a file as their words.</summary>
    public static string[][] ReadWords(string path)
    {
        try
        {
            return
                [.. File.ReadLines(path).Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>0 for a word such as "max".</summary>
    public static long NumberOf(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long n) ? n : 0;

    /// <summary>
    /// Runtimes name a container's group in several ways, all with its ID. CRI-O has one for its monitor too.
    /// </summary>
    public CgroupUsage? FindContainer(string id)
    {
        try
        {
            return Directory.EnumerateDirectories(FolderOf("cpu"), $"*{id}*").Select(Path.GetFileName)
                .MinBy(static name => name!.Length) is { } child ? new(mount, isUnified, $"{group}/{child}") : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>By the device's MAJOR:MINOR.</summary>
    public IEnumerable<(string Device, DiskTraffic Traffic)> ReadDisks()
    {
        if (isUnified)
        {
            return from line in Lines("blkio", "io.stat")
                   let values = new Table(line.Select(static word => word.Split('=')))
                   select (line[0],
                       new DiskTraffic(values["rios"], values["wios"], values["rbytes"], values["wbytes"]));
        }

        ILookup<string, string[]> Read(string file) => Lines("blkio", $"blkio.throttle.{file}_recursive")
            .Where(static line => line.Length == 3).ToLookup(static line => line[0], static line => line[1..]);
        ILookup<string, string[]> sizes = Read("io_service_bytes");
        return from device in Read("io_serviced")
               let calls = new Table(device)
               let bytes = new Table(sizes[device.Key])
               select (device.Key, new DiskTraffic(calls["Read"], calls["Write"], bytes["Read"], bytes["Write"]));
    }

    private long MemoryOf(string unified, string legacy) => MemoryStat[isUnified ? unified : legacy];

    private string FolderOf(string controller) => Path.Join(mount, isUnified ? "" : controller, group);

    private string[][] Lines(string controller, string file) => ReadWords(Path.Join(FolderOf(controller), file));

    private long Number(string controller, string file) =>
        Lines(controller, file) is [[var first], ..] ? NumberOf(first) : 0;

    public sealed record DiskTraffic(long Reads, long Writes, long ReadBytes, long WrittenBytes);

    /// <summary>Pairs of a name and a number.</summary>
    private sealed class Table(IEnumerable<string[]> pairs)
    {
        public long this[string name] =>
            pairs.FirstOrDefault(pair => pair is [var key, _] && key == name) is { } found ? NumberOf(found[1]) : 0;
    }
}
