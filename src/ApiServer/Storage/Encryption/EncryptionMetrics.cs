using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// Under upstream's names (apiserver, pkg/storage/value/metrics.go and encrypt/envelope/metrics). Users and plugins
/// choose the values of labels, so the number of series is limited.
/// </summary>
internal sealed class EncryptionMetrics(Meter meter)
{
    public const string ToStorage = "to_storage";
    public const string FromStorage = "from_storage";

    private const int SeriesMax = 10_000;

    private static readonly Family Operations = new(
        "apiserver_storage_transformation_operations_total",
        "Encryptions and decryptions of stored values.",
        ["resource", "transformation_type", "transformer_prefix", "status"]);

    private static readonly Family Seconds = new(
        "apiserver_storage_transformation_duration_seconds",
        "Latency of successful encryptions and decryptions in seconds.",
        ["transformation_type", "transformer_prefix"],
        BucketedHistogram.Doubling(5e-6, 25));

    private static readonly Family Reloads = new(
        "apiserver_encryption_config_controller_automatic_reloads_total",
        "Attempts to reload the encryption configuration.",
        ["status"]);

    private static readonly Family Misses = new(
        "apiserver_storage_envelope_transformation_cache_misses_total", "Keys that a KMS plugin was asked for.", []);

    private static readonly Family Calls = new(
        "apiserver_envelope_encryption_kms_operations_latency_seconds",
        "Latency of KMS plugin calls in seconds.",
        ["provider_name", "method_name", "grpc_status_code"],
        BucketedHistogram.Doubling(1e-4, 20));

    private static readonly Family KeyUses = new(
        "apiserver_envelope_encryption_key_id_hash_total",
        "Encryptions and decryptions under each key of a KMS plugin.",
        ["transformation_type", "provider_name", "key_id_hash"]);

    private readonly ConcurrentDictionary<SeriesKey, Instrument> _all = new();
    private readonly Lock _adding = new();

    public void Transform(string resource, string direction, string provider, bool isOK, long started)
    {
        Count(new(Operations, resource, direction, provider, isOK ? "OK" : "unknown-non-grpc"));
        if (isOK)
        {
            Record(new(Seconds, direction, provider), started);
        }
    }

    public void Reload(string status) => Count(new(Reloads, status));

    public void Miss() => Count(new(Misses));

    public void Call(string provider, string method, string code, long started) =>
        Record(new(Calls, provider, method, code), started);

    public void UseKey(string direction, string provider, string hash) =>
        Count(new(KeyUses, direction, provider, hash));

    /// <summary>The hash shows whether all masters have the same file.</summary>
    public void Describe(Func<string> hash) => meter.CreateObservableGauge(
        "apiserver_encryption_config_controller_last_config_info",
        () => new Measurement<long>(1, new KeyValuePair<string, object?>("hash", hash())),
        null,
        "The encryption configuration that is in effect.");

    private void Count(SeriesKey series) => (Find(series) as Counter<long>)?.Add(1);

    private void Record(SeriesKey series, long started) =>
        (Find(series) as Histogram<double>)?.Record(Stopwatch.GetElapsedTime(started).TotalSeconds);

    private Instrument? Find(SeriesKey series) => _all.TryGetValue(series, out Instrument? known) ? known : Add(series);

    private Instrument? Add(SeriesKey series)
    {
        (string name, string help, string[] names, double[]? bounds) = series.Family;
        KeyValuePair<string, object?>[] labels =
        [
            .. names.Zip(
                [series.First, series.Second, series.Third, series.Fourth],
                static (name, value) => new KeyValuePair<string, object?>(name, value)),
        ];
        lock (_adding)
        {
            return _all.Count >= SeriesMax ? null : _all.GetOrAdd(series, _ => bounds is null
                ? meter.CreateCounter<long>(name, null, help, Labels.Of(labels))
                : meter.CreateBucketed(name, help, bounds, labels));
        }
    }

    /// <summary>A counter, or a histogram if it has bounds.</summary>
    private sealed record Family(string Name, string Help, string[] Labels, double[]? Bounds = null);

    private readonly record struct SeriesKey(
        Family Family, string First = "", string Second = "", string Third = "", string Fourth = "");
}
