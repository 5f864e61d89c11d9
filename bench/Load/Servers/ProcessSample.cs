using System.Diagnostics;
using System.Globalization;

namespace Keelson.Bench.Load.Servers;

/// <summary>What the kernel has counted for a process so far.</summary>
internal readonly record struct ProcessSample
{
    // USER_HZ, which is 100 for user space on every Linux architecture (proc(5)).
    private const double TicksPerSecond = 100;

    public long Timestamp { get; private init; }

    public double UserSeconds { get; private init; }

    public double SystemSeconds { get; private init; }

    /// <summary>Bytes that reached the block layer.</summary>
    public long WrittenBytes { get; private init; }

    /// <summary>Anonymous resident memory.</summary>
    public long AnonymousBytes { get; private init; }

    /// <summary>All resident memory, pages of mapped files included.</summary>
    public long ResidentBytes { get; private init; }

    public double CpuSeconds => UserSeconds + SystemSeconds;

    public static ProcessSample Take(int process)
    {
        (double user, double system) = ParseStat(File.ReadAllText($"/proc/{process}/stat"));
        string status = File.ReadAllText($"/proc/{process}/status");
        return new ProcessSample
        {
            Timestamp = Stopwatch.GetTimestamp(),
            UserSeconds = user,
            SystemSeconds = system,
            WrittenBytes = ParseField(File.ReadAllText($"/proc/{process}/io"), "write_bytes:"),
            AnonymousBytes = ParseField(status, "RssAnon:") * 1024,
            ResidentBytes = ParseField(status, "VmRSS:") * 1024,
        };
    }

    /// <summary>The CPU time that a server reports itself; not a number if it reports none.</summary>
    public static ProcessSample Of(string metrics) => new()
    {
        Timestamp = Stopwatch.GetTimestamp(),
        UserSeconds = CounterSample.ParseMetric(metrics, "process_cpu_seconds_total") ?? double.NaN,
    };

    /// <summary>What several processes cost together, sampled one after the other.</summary>
    public static ProcessSample Sum(IReadOnlyList<ProcessSample> samples) => new()
    {
        Timestamp = samples[^1].Timestamp,
        UserSeconds = samples.Sum(sample => sample.UserSeconds),
        SystemSeconds = samples.Sum(sample => sample.SystemSeconds),
        WrittenBytes = samples.Sum(sample => sample.WrittenBytes),
        AnonymousBytes = samples.Sum(sample => sample.AnonymousBytes),
        ResidentBytes = samples.Sum(sample => sample.ResidentBytes),
    };

    /// <summary>User and system time; the name in brackets may itself hold blanks and brackets.</summary>
    public static (double User, double System) ParseStat(string text)
    {
        string[] fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        return (Number(fields[11]) / TicksPerSecond, Number(fields[12]) / TicksPerSecond);
    }

    /// <summary>CPU time that anybody on this machine has used: the first line of /proc/stat (proc(5)).</summary>
    public static double MachineCpuSeconds() => ParseMachine(File.ReadLines("/proc/stat").First());

    /// <summary>
    /// user nice system idle iowait irq softirq steal: all but idling and waiting for disks. Steal is what other
    /// virtual machines took of this one.
    /// </summary>
    public static double ParseMachine(string line)
    {
        string[] fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return (fields[1..].Take(8).Sum(Number) - Number(fields[4]) - Number(fields[5])) / TicksPerSecond;
    }

    /// <summary>The number behind a label at the start of a line; 0 when there is none.</summary>
    public static long ParseField(string text, string label)
    {
        foreach (string line in text.Split('\n'))
        {
            if (line.StartsWith(label, StringComparison.Ordinal))
            {
                return Number(line[label.Length..].Replace("kB", "", StringComparison.Ordinal).Trim());
            }
        }

        return 0;
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
