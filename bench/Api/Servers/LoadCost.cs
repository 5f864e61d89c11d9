using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Api.Servers;

/// <summary>The cost of some requests.</summary>
/// <param name="CpuSeconds">Of the whole server, including system time.</param>
/// <param name="Latencies">As clients saw them; their count is that of the requests.</param>
internal readonly record struct LoadCost(double CpuSeconds, Histogram Latencies)
{
    public double MicrosecondsEach => CpuSeconds * 1e6 / Latencies.Count;
}
