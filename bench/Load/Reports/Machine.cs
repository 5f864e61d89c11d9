using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Load.Reports;

/// <summary>Where a figure was measured: without it the figure means nothing.</summary>
internal sealed record Machine(string Processor, int Cores, long MemoryMegabytes, string Kernel, string Load)
{
    public static Machine Current()
    {
        string? model = File.ReadLines("/proc/cpuinfo")
            .FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal));
        string processor = model?.Split(':')[^1].Trim() ?? "unknown";
        long memory = ProcessSample.ParseField(File.ReadAllText("/proc/meminfo"), "MemTotal:") / 1024;
        string load = string.Join(' ', File.ReadAllText("/proc/loadavg").Split(' ').Take(3));
        return new Machine(processor, Environment.ProcessorCount, memory, Environment.OSVersion.VersionString, load);
    }
}
