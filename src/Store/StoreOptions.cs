using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Microsoft.Extensions.Logging;

namespace Keelson.Store;

/// <summary>Options for opening a store. The defaults suit a server with a few GiB of memory.</summary>
public sealed record StoreOptions
{
    private const int LogSegmentBytesDefault = 64 << 20;

    /// <summary>
    /// Space for a segment's start block, and for the headers of record and batch around the largest request.
    /// </summary>
    private const int LogSegmentSlackBytes = 2 * LogOptions.BlockBytes;

    private const int RequestBytesDefault = 1_572_864;

    private readonly int? _requestBytesMax;
    private readonly int? _logSegmentBytes;
    private readonly Action<Exception>? _failed;

    /// <summary>
    /// The maximum size of a request in bytes (etcd's --max-request-bytes: 1.5 MiB). If it is not set, the calls of a
    /// program with an embedded store are limited only by <see cref="WaitingBytesMax"/>.
    /// </summary>
    public int RequestBytesMax
    {
        get => _requestBytesMax ?? RequestBytesDefault;
        init => _requestBytesMax = value;
    }

    /// <summary>
    /// The maximum number of conditions, of then-operations and of else-operations in a transaction, each (etcd's
    /// --max-txn-ops: 128).
    /// </summary>
    public int TransactionOperationsMax { get; init; } = 128;

    /// <summary>
    /// The maximum number of bytes in requests that wait for the log. Further calls of a program wait until there is
    /// capacity. A server also takes the requests for which it has reserved memory, and refuses further ones.
    /// </summary>
    public long WaitingBytesMax { get; init; } = 64L << 20;

    /// <summary>The maximum number of bytes of tree pages in memory. The tree itself may have any size.</summary>
    public long TreeCacheBytesMax { get; init; } = 256L << 20;

    /// <summary>The maximum number of bytes of values that are cached after they were read from disk.</summary>
    public long ValueCacheBytesMax { get; init; } = 32L << 20;

    /// <summary>
    /// The maximum number of bytes of the newest values that are kept in memory for reads and watches.
    /// </summary>
    public long TailBytesMax { get; init; } = 32L << 20;

    /// <summary>
    /// The maximum size of a log segment in bytes. The segments of a new store are small and grow with use; there are
    /// from two to a handful of them. If it is not set, it is 64 MiB, or twice <see cref="RequestBytesMax"/> for
    /// requests that would not fit.
    /// </summary>
    public int LogSegmentBytes
    {
        get => _logSegmentBytes ?? ChooseLogSegmentBytes();
        init => _logSegmentBytes = value;
    }

    /// <summary>The maximum number of history segments that are open for reading. Each has 64 MiB.</summary>
    public int HistoryFilesMax { get; init; } = 512;

    /// <summary>
    /// The minimum time to live of a lease in seconds. Shorter grants are raised to it (etcd: 2 s with default timers).
    /// </summary>
    public long LeaseTtlSecondsMin { get; init; } = 2;

    /// <summary>
    /// How long earlier revisions stay readable at least; null for ever, in which case they take space until somebody
    /// calls <see cref="IKeelsonStore.CompactAsync"/>.
    /// </summary>
    public TimeSpan? HistoryRetention
    {
        get;
        init => (field, HasChosenRetention) = (value, true);
    }

    /// <summary>Tells "for ever" from no choice, for which a host has a default.</summary>
    internal bool HasChosenRetention { get; private init; }

    /// <summary>
    /// The interval at which idle watches that requested it are told the current revision (etcd: 10 min, kubeadm: 5 s).
    /// </summary>
    public TimeSpan WatchProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How often the store reads and checks all its files in the background, to find damage while a good backup still
    /// exists; null for never. See <see cref="KeyValueStore.Damage"/>.
    /// </summary>
    public TimeSpan? ScrubInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>Null for none. See <see cref="KeyValueStore.BackupStatus"/>.</summary>
    public ContinuousBackupOptions? ContinuousBackup { get; init; }

    /// <summary>
    /// Lets <c>keelson keys</c> reach the store while this program has it open: only from this machine, and only as
    /// this program's user. The tool finds it by its directory, so a store in memory refuses the option.
    /// </summary>
    public LocalAccessMode LocalAccess { get; init; }

    internal IBatchObserver? Batches { get; init; }

    /// <summary>
    /// Called on any thread that finds damage, and before <see cref="Failed"/> if that stops the store.
    /// </summary>
    internal Action<StoreDamageException> Damaged { get; init; } = static _ => { };

    /// <summary>Called with the damage for which the index was rebuilt.</summary>
    internal Action<StoreDamageException> Rebuilt { get; init; } = static _ => { };

    /// <summary>Called if the index could not be rebuilt because the disk is too full.</summary>
    internal Action RebuildLacksRoom { get; init; } = static () => { };

    /// <summary>Called with the cause if the revision could not jump before a lease expires.</summary>
    internal Action<StoreError> JumpFailed { get; init; } = static _ => { };

    /// <summary>Called on the maintenance thread when a scrub has found everything whole.</summary>
    internal Action<DateTimeOffset> Scrubbed { get; init; } = static _ => { };

    /// <summary>
    /// Decides on a request that stores something, given whether it fits beside the disk's reserve. Any thread.
    /// </summary>
    internal Func<bool, bool> AdmitsGrowth { get; init; } = static fits => fits;

    /// <summary>The maximum size of a request from a program with an embedded store.</summary>
    internal long OwnRequestBytesMax => _requestBytesMax ?? WaitingBytesMax;

    /// <summary>
    /// How much a server's clients may wait with, in addition to <see cref="WaitingBytesMax"/>. The server has reserved
    /// memory for their requests, and a request needs no further memory while it waits for the log.
    /// </summary>
    internal long ReservedRequestBytesMax { get; init; }

    /// <summary>
    /// The number of event bytes queued for all watch streams above which each stream has a lower limit.
    /// </summary>
    internal long WatchBacklogBytesMax { get; init; } = 128L << 20;

    /// <inheritdoc cref="Watch.WatchOptions.RevisionBytesMax"/>
    internal long WatchRevisionBytesMax { get; init; } = Watch.WatchOptions.RevisionBytesDefault;

    /// <inheritdoc cref="Watch.WatchOptions.WatchersBytesMax"/>
    internal long WatchersBytesMax { get; init; } = 64L << 30;

    internal EngineTuning Tuning { get; init; } = EngineTuning.Default;

    /// <summary>Receives durations and counts. If it is null, no clock is read for them.</summary>
    internal IStoreObserver? Observer { get; init; }

    /// <summary>Creates the logger for the opening, closing and failure of the store; null for no logs.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>
    /// Called once with the cause when the store stops: a failed write or sync, damage, or a bug. The default ends the
    /// process, so that its supervisor restarts it, except for a store in memory or one from <c>AddKeelsonStore</c>. If
    /// the handler returns, the program continues, and every later call ends with a <see cref="StoreException"/>,
    /// because a store that continued after a failed sync would lose data. The handler must not block until the store
    /// is closed, because that waits for the thread that makes this call. Exceptions from it are logged.
    /// </summary>
    public Action<Exception> Failed
    {
        get => _failed ?? EndProcess;
        init => _failed = value;
    }

    /// <summary>These options for an owner that reports a failure itself, unless there is a handler.</summary>
    internal StoreOptions SurvivingFailure() => _failed is null ? this with { Failed = static _ => { } } : this;

    /// <summary>
    /// These options for a process with limited memory. Below 2 GiB the caches are smaller, checkpoints are more
    /// frequent (changes since the last one are in memory) and fewer requests may wait. With any limit, the response to
    /// a write (prev_kvs, the ranges of a transaction) is dropped above an eighth of the memory, and a watch ends at a
    /// revision whose changes would take half of it. This suits a process with little else in memory;
    /// <c>GC.GetGCMemoryInfo().TotalAvailableMemoryBytes</c> returns the limit of a container.
    /// </summary>
    public StoreOptions Within(long memoryBytes) => this with
    {
        TreeCacheBytesMax = Math.Min(TreeCacheBytesMax, Math.Max(1, memoryBytes / 8)),
        ValueCacheBytesMax = Math.Min(ValueCacheBytesMax, Math.Max(1, memoryBytes / 64)),
        TailBytesMax = Math.Min(TailBytesMax, Math.Max(1, memoryBytes / 64)),
        WaitingBytesMax = Math.Min(WaitingBytesMax, Math.Max(RequestBytesMax, memoryBytes / 32)),
        WatchBacklogBytesMax = Math.Min(WatchBacklogBytesMax, Math.Max(1, memoryBytes / 16)),
        WatchRevisionBytesMax = Math.Min(WatchRevisionBytesMax, Math.Max(4L * RequestBytesMax, memoryBytes / 16)),
        WatchersBytesMax = Math.Min(WatchersBytesMax, Math.Max(4L * RequestBytesMax, memoryBytes / 4)),
        Tuning = Tuning with
        {
            CheckpointBytes = Math.Min(Tuning.CheckpointBytes, Math.Max(1 << 20, memoryBytes / 32)),
            ResponseBytesMax = (int)Math.Min(Tuning.ResponseBytesMax, Math.Max(2L * RequestBytesMax, memoryBytes / 8)),
        },
    };

    /// <summary>For a restore or a tool, which has no options for its memory.</summary>
    internal StoreOptions WithinProcess() => Within(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Checks the options and reports all errors at once.</summary>
    /// <exception cref="ArgumentException">Some sizes do not fit together.</exception>
    internal void Check()
    {
        List<string> errors = [];
        long entryBytes = Math.Max(Tuning.BatchBytesMax, (long)RequestBytesMax) + LogSegmentSlackBytes;
        if (LogSegmentBytes < entryBytes || LogSegmentBytes % LogOptions.BlockBytes != 0)
        {
            errors.Add(
                $"{nameof(LogSegmentBytes)} is {LogSegmentBytes}: expected a multiple of {LogOptions.BlockBytes}, " +
                $"at least {entryBytes} for requests of {RequestBytesMax} bytes");
        }

        if (RequestBytesMax <= 0 || TransactionOperationsMax <= 0 || WaitingBytesMax < RequestBytesMax)
        {
            errors.Add(
                $"{nameof(RequestBytesMax)} and {nameof(TransactionOperationsMax)} are above zero, and " +
                $"{nameof(WaitingBytesMax)} holds at least one request");
        }

        if (TreeCacheBytesMax <= 0 || ValueCacheBytesMax <= 0 || TailBytesMax <= 0)
        {
            errors.Add("the cache sizes are above zero");
        }

        if (HistoryFilesMax <= 0)
        {
            errors.Add($"{nameof(HistoryFilesMax)} is above zero");
        }

        if (HistoryRetention is { Ticks: <= 0 })
        {
            errors.Add($"{nameof(HistoryRetention)} is above zero, or null for ever");
        }

        if (ScrubInterval is { Ticks: <= 0 })
        {
            errors.Add($"{nameof(ScrubInterval)} is above zero, or null for never");
        }

        if (LocalAccess is < LocalAccessMode.None or > LocalAccessMode.ReadWrite)
        {
            errors.Add($"{nameof(LocalAccess)} is None, Read or ReadWrite");
        }

        if (ContinuousBackup is { Directory: null or "" } or { Retention.Ticks: <= 0 })
        {
            errors.Add($"{nameof(ContinuousBackup)}: expected a directory, and a retention above zero");
        }

        if (ContinuousBackup is { Target: null, Directory: { } path } && path.Contains("://", StringComparison.Ordinal))
        {
            errors.Add($"{nameof(ContinuousBackup)} takes a directory, not a URL: the package Keelson.S3 writes to S3");
        }

        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join("; ", errors));
        }

        Tuning.Check();
    }

    private static void EndProcess(Exception exception) =>
        Environment.FailFast($"keelson: the store stopped: {exception.Message}", exception);

    private int ChooseLogSegmentBytes()
    {
        if (RequestBytesMax <= LogSegmentBytesDefault - LogSegmentSlackBytes)
        {
            return LogSegmentBytesDefault;
        }

        long twice = 2L * RequestBytesMax;
        return (int)Math.Min(LogOptions.SegmentBytesMax, twice - (twice % LogOptions.BlockBytes));
    }
}
