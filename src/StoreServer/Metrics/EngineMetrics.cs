using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Metrics;

/// <summary>
/// The engine's metrics, with etcd's names and buckets. docs/operations/metrics.md lists those that have no meaning
/// here.
/// </summary>
internal sealed class EngineMetrics : IStoreObserver
{
    private readonly Meter _meter;
    private readonly ILogger _logger;
    private readonly TimeSpan _slowApply;
    private readonly Histogram<double> _logSeconds;
    private readonly Histogram<double> _logWriteSeconds;
    private readonly UpDownCounter<long> _logBytes;
    private readonly Histogram<double> _commitSeconds;
    private readonly Histogram<double> _checkpointSeconds;
    private readonly Histogram<double> _reclaimSeconds;
    private readonly Histogram<double> _trimMilliseconds;
    private readonly Histogram<double> _trimSliceMilliseconds;
    private readonly Counter<long> _slowApplies;
    private readonly Histogram<double>?[] _applySeconds =
        new Histogram<double>?[2 * ((int)RequestKind.Jump + 1)];
    private long _lastTrimmed;

    /// <param name="slowApply">What takes longer is logged (etcd's --warning-apply-duration); zero for nothing.</param>
    /// <param name="logger">Gets the lines by which people notice slow disks and compactions, in etcd's words.</param>
    public EngineMetrics(Meter meter, TimeSpan slowApply, ILogger logger)
    {
        _meter = meter;
        _slowApply = slowApply;
        _logger = logger;
        _logWriteSeconds = meter.CreateBucketed(
            "etcd_disk_wal_write_duration_seconds", "The latency distributions of write called by WAL.", Buckets.Disk);
        _logSeconds = meter.CreateBucketed(
            "etcd_disk_wal_fsync_duration_seconds", "The latency distributions of fsync called by WAL.", Buckets.Disk);
        _logBytes = meter.CreateUpDownCounter<long>(
            "etcd_disk_wal_write_bytes_total", null, "Total number of bytes written in WAL.");
        _commitSeconds = meter.CreateBucketed(
            "etcd_disk_backend_commit_duration_seconds", "The latency distributions of commit called by backend.",
            Buckets.Disk);
        _checkpointSeconds = meter.CreateBucketed(
            "keelson_checkpoint_duration_seconds",
            "How long checkpoints take from their first write to the durable root.", Buckets.Snapshot);
        _reclaimSeconds = meter.CreateBucketed(
            "etcd_disk_backend_defrag_duration_seconds", "The latency distribution of backend defragmentation.",
            Buckets.Defragment);
        _trimMilliseconds = meter.CreateBucketed(
            "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
            "Bucketed histogram of db compaction total duration.", Buckets.CompactionMilliseconds);
        _trimSliceMilliseconds = meter.CreateBucketed(
            "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
            "Bucketed histogram of db compaction pause duration.", Buckets.CompactionPauseMilliseconds);
        _slowApplies = meter.CreateCounter<long>(
            "etcd_server_slow_apply_total", null,
            "The total number of slow apply requests (likely overloaded from slow disk).");
        meter.CreateObservableGauge(
            "etcd_debugging_mvcc_db_compaction_last", () => Volatile.Read(ref _lastTrimmed), null,
            "The unix time of the last db compaction. Resets to 0 on start.");
    }

    /// <summary>Returns the compact revision; called on the apply thread.</summary>
    public required Func<long> CompactRevision { get; init; }

    public void LogWritten(int bytes, TimeSpan elapsed)
    {
        // One call writes and syncs.
        _logSeconds.Record(elapsed.TotalSeconds);
        _logWriteSeconds.Record(elapsed.TotalSeconds);
        _logBytes.Add(bytes);
    }

    public void Applied(RequestKind kind, StoreError error, TimeSpan elapsed)
    {
        // As in etcd 3.5 (apply.go), Compacted counts as a success. So does AnswerTooLarge: etcd does not check
        // response sizes.
        bool succeeded = error is StoreError.None or StoreError.Compacted or StoreError.AnswerTooLarge;
        ref Histogram<double>? seconds = ref _applySeconds[(2 * (int)kind) + (succeeded ? 1 : 0)];
        seconds ??= MakeApply(kind, succeeded);
        seconds.Record(elapsed.TotalSeconds);
        if (elapsed > _slowApply && _slowApply > TimeSpan.Zero)
        {
            _slowApplies.Add(1);
            _logger.SlowApply(elapsed, _slowApply, "", Operation(kind));
        }
    }

    public void TrimSliced(TimeSpan elapsed) => _trimSliceMilliseconds.Record(elapsed.TotalMilliseconds);

    public void Trimmed(TimeSpan elapsed)
    {
        _trimMilliseconds.Record(elapsed.TotalMilliseconds);
        Volatile.Write(ref _lastTrimmed, DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        _logger.Compacted(CompactRevision(), elapsed);
    }

    public void Checkpointed(TimeSpan elapsed, TimeSpan commit)
    {
        _checkpointSeconds.Record(elapsed.TotalSeconds);
        _commitSeconds.Record(commit.TotalSeconds);
    }

    public void Reclaimed(TimeSpan elapsed) => _reclaimSeconds.Record(elapsed.TotalSeconds);

    private Histogram<double> MakeApply(RequestKind kind, bool succeeded) => _meter.CreateBucketed(
        "etcd_server_apply_duration_seconds", "The latency distributions of v2 apply called by backend.",
        Buckets.Apply,
        new("version", "v3"), new("op", Operation(kind)), new("success", succeeded ? "true" : "false"));

    /// <summary>etcd's names of what it applies (etcd 3.5, apply.go).</summary>
    private static string Operation(RequestKind kind) => kind switch
    {
        RequestKind.Compact => "Compaction",
        RequestKind.Settings => "ClusterMemberAttrSet",
        _ => kind.ToString(),
    };
}
