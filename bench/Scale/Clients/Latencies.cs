using System.Diagnostics;
using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Scale.Clients;

/// <summary>Durations that any thread may record.</summary>
internal sealed class Latencies
{
    private readonly Lock _lock = new();
    private Histogram _durations = new();

    public void RecordSince(long timestamp)
    {
        long nanoseconds = (long)Stopwatch.GetElapsedTime(timestamp).TotalNanoseconds;
        lock (_lock)
        {
            _durations.Record(nanoseconds);
        }
    }

    /// <summary>Returns what was recorded since the last call.</summary>
    public Histogram Take()
    {
        lock (_lock)
        {
            Histogram taken = _durations;
            _durations = new Histogram();
            return taken;
        }
    }
}
