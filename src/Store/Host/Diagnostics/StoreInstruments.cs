using System.Diagnostics.Metrics;
using Keelson.Store.Host.Engine;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>The instruments of one store. What the engine counts anyway is read only when it is collected.</summary>
internal sealed class StoreInstruments : IDisposable
{
    private const string Name = "Keelson.Store";

    /// <summary>Histogram buckets from a fast disk's write to a hung one.</summary>
    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1, 5],
    };

    private readonly Meter _meter;

    /// <param name="current">Returns the engine to measure.</param>
    /// <param name="directory">Tells the stores of one program apart.</param>
    public StoreInstruments(Func<StoreEngine> current, string directory, Func<ContinuousBackupStatus?>? backup)
    {
        _meter = new Meter(new MeterOptions(Name) { Tags = [new("keelson.store.directory", directory)] });
        Ranges = _meter.CreateCounter<long>("keelson.store.ranges", "{range}", "Reads by Get and Range.");
        Commits = _meter.CreateHistogram(
            "keelson.store.commit.duration", "s", "Time until a write is durable.", advice: Seconds);
        _meter.CreateObservableCounter(
            "keelson.store.puts", () => current().Operations.Puts, "{put}", "Keys that were put, in transactions too.");
        _meter.CreateObservableUpDownCounter(
            "keelson.store.size", () => current().StoredBytes, "By", "Bytes of the database on disk.");
        _meter.CreateObservableGauge(
            "keelson.store.revision", () => current().State.Revision.Value, "{revision}", "The newest revision.");
        _meter.CreateObservableUpDownCounter(
            "keelson.store.watchers", () => CountWatchers(current()), "{watcher}", "Watches that are open.");
        if (backup?.Invoke() is not null)
        {
            _meter.CreateObservableGauge(
                "keelson.store.backup.lag", () => backup()!.Lag.TotalSeconds, "s",
                "Age of the oldest write that the continuous backup lacks.");
        }
    }

    public Counter<long> Ranges { get; }

    public Histogram<double> Commits { get; }

    public void Dispose() => _meter.Dispose();

    private static long CountWatchers(StoreEngine engine)
    {
        (_, int live, int waiting) = engine.Watches.Counts;
        return live + waiting;
    }
}
