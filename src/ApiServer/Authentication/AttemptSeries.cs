using System.Diagnostics;
using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Authentication;

/// <summary>The number and the duration of the authentications or authorizations with one result.</summary>
internal sealed class AttemptSeries(Counter<long> total, string durationName)
{
    private readonly Histogram<double> _seconds = total.Meter.CreateBucketed(
        durationName, "Seconds that each attempt took.", BucketedHistogram.Doubling(0.001, 15), [.. total.Tags!]);

    /// <param name="started">A timestamp of <see cref="Stopwatch"/>.</param>
    public void Count(long started)
    {
        total.Add(1);
        _seconds.Record(Stopwatch.GetElapsedTime(started).TotalSeconds);
    }
}
