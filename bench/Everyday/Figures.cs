using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Everyday;

/// <summary>What one load cost all members of one server in one round. Null where it was not measured.</summary>
internal sealed record Figures
{
    public string Load { get; init; } = "";

    public string Server { get; init; } = "";

    public double? Megabytes { get; init; }

    public double? PutsPerSecond { get; init; }

    public double? CpuMillisecondsPerSecond { get; init; }

    public double? CpuMicrosecondsPerPut => CpuMillisecondsPerSecond * 1e3 / PutsPerSecond;

    public double? SystemCallsPerPut { get; init; }

    public double? WakeUpsPerPut { get; init; }

    public double? P99Microseconds { get; init; }

    public static Figures Of(Measurement round) => new()
    {
        Megabytes = round.AnonymousMegabytes,
        PutsPerSecond = round.OperationsPerSecond,
        CpuMillisecondsPerSecond = round.CpuSeconds * 1e3 / round.Seconds,
        SystemCallsPerPut = round.SystemCallsPerOperation,
        WakeUpsPerPut = round.WakeUpsPerOperation,
        P99Microseconds = round.P99Micros,
    };

    public static double CpuSecondsOf(IEnumerable<int> processes) =>
        processes.Sum(static process => ProcessSample.Take(process).CpuSeconds);
}
