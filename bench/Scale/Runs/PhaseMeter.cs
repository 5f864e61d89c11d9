using System.Diagnostics;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Scale.Clients;
using Keelson.Bench.Scale.Servers;

namespace Keelson.Bench.Scale.Runs;

/// <summary>Measures consecutive phases. A request counts for the phase in which it ends.</summary>
internal sealed class PhaseMeter(ControlPlane plane, Traffic traffic)
{
    private readonly Lock _lock = new();
    private long _peakBytes;

    /// <summary>Samples the control plane, and remembers its peak memory.</summary>
    public (double CpuSeconds, long Bytes) Sample()
    {
        lock (_lock)
        {
            (double cpuSeconds, long bytes) = plane.Sample();
            _peakBytes = Math.Max(_peakBytes, bytes);
            return (cpuSeconds, bytes);
        }
    }

    public async Task<PhaseResult> MeasureAsync(string name, Func<Task> work)
    {
        long began = Stopwatch.GetTimestamp();
        (double Servers, double Own, double Machine) before = CpuSeconds();
        await work();
        (double Servers, double Own, double Machine) after = CpuSeconds();
        (double servers, double own) = (after.Servers - before.Servers, after.Own - before.Own);
        long errors = traffic.Errors.Take();
        return new PhaseResult(name, Stopwatch.GetElapsedTime(began).TotalSeconds, servers)
        {
            MemoryBytes = TakePeak(),
            Leases = Percentiles.Of(traffic.Leases.Take()),
            Calls = Percentiles.Of(traffic.Calls.Take()),
            Lists = Percentiles.Of(traffic.Lists.Take()),
            PodStarts = Percentiles.Of(traffic.PodStarts.Take()),
            Watches = traffic.OpenWatches.Value,
            Events = traffic.Events.Take(),
            Relists = traffic.Relists.Take(),
            Errors = errors,
            LastError = errors > 0 ? traffic.LastError : null,
            GeneratorCpuSeconds = own,
            GeneratorBytes = Environment.WorkingSet,
            OtherCpuSeconds = Math.Max(0, after.Machine - before.Machine - servers - own),
        };
    }

    private (double Servers, double Own, double Machine) CpuSeconds() =>
        (Sample().CpuSeconds, Environment.CpuUsage.TotalTime.TotalSeconds, ProcessSample.MachineCpuSeconds());

    private long TakePeak()
    {
        lock (_lock)
        {
            (long peak, _peakBytes) = (_peakBytes, 0);
            return peak;
        }
    }
}
