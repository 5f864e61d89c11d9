using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Collections.Writes;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Diagnostics;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Microsoft.Extensions.Logging;

namespace Keelson.Store;

/// <summary>
/// A durable, ordered key-value store with revisions, transactions, watches and leases, in a directory of its own. It
/// has the semantics of etcd 3.5 without a network. All methods are thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// A write is durable when its task completes, and a read sees every write that completed before it began. A write
/// waits for the disk as long as necessary, or until its token is cancelled. After an
/// <see cref="OperationCanceledException"/> the write may still take place, unless it was cancelled before it began.
/// </para>
/// <para>
/// Any number of writes may be started at once. Those that find the queue full wait until it has capacity.
/// </para>
/// <para>
/// A refused request ends with a <see cref="StoreException"/> and has no effect. With a full disk, writes are refused
/// with NoSpace. Deletions, revocations and compactions use a reserve; if others have taken that too, they are refused
/// after a few seconds.
/// </para>
/// <para>
/// A failed write or sync ends the process, unless <see cref="StoreOptions.Failed"/> is set. Then all calls end with
/// Stopped, and the inner exception says what failed: close the store and open it again. Calls after
/// <see cref="DisposeAsync"/> end with an <see cref="ObjectDisposedException"/>.
/// </para>
/// <para>
/// No call needs the thread that made it, so any thread may block until its task completes. Do not interrupt one inside
/// a call, though (<see cref="Thread.Interrupt"/>): it may be doing the store's own work, and the store then stops.
/// </para>
/// </remarks>
/// <example><code>
/// await using var store = KeyValueStore.Open("./my-store");
/// await store.PutAsync("greeting", "hello");
/// Console.WriteLine(store.Get("greeting")?.Value);
/// </code></example>
public sealed partial class KeyValueStore : IKeelsonStore, IConfiguredStore, IAsyncDisposable, IDisposable
{
    private readonly string _directory;
    private readonly StoreOptions _options;
    private readonly ILogger? _logger;
    private readonly Func<StoreEngine> _current;
    private readonly IStoreMember? _member;
    private readonly StoreEngine? _owned;
    private readonly ContinuousBackup? _backup;
    private readonly StoreMeter _meter;
    private readonly long _requestBytesMax;
    private readonly long _timeoutMilliseconds = ProposalTimeout.Forever;
    private readonly OverflowQueue _overflow;
    private CancellationTokenSource? _retention;
    private PrefixWarning? _prefixWarning;
    private volatile bool _isDisposed;

    /// <param name="isReadOnly">Such a store does not listen for the tool, which can read its directory too.</param>
    private KeyValueStore(
        string directory, StoreOptions options, Func<StoreOptions, StoreEngine> open, bool isReadOnly = false)
    {
        if (options.LocalAccess != LocalAccessMode.None && directory.Length == 0)
        {
            throw new ArgumentException(
                $"expected a directory for {nameof(StoreOptions.LocalAccess)}, by which the tool finds a store, found "
                + "a store in memory: turn the option off",
                nameof(options));
        }

        IsReadOnly = isReadOnly;
        _directory = directory;
        _options = options;
        _logger = options.LoggerFactory?.CreateLogger(StoreLog.Category);
        if (options.ContinuousBackup is not null)
        {
            options.Check();
            _backup = new ContinuousBackup(
                options, directory.Length == 0 ? null : directory, () => _owned,
                text => _logger?.BackupWarns(Location, text));
            options = options with { Batches = _backup.Feed };
        }

        StoreEngine engine = _owned = open(WithReports(options));
        _backup?.Start();
        _current = () => engine;
        _meter = new StoreMeter(_current, directory, MetricsUse.AreUsed, () => BackupStatus);
        _requestBytesMax = options.OwnRequestBytesMax;
        _overflow = new OverflowQueue(_timeoutMilliseconds);
        _retention = options.HistoryRetention is { } retention
            ? RetentionLoop.Start(this, retention, _logger)
            : null;
        _logger?.Opened(Location, Revision.Value);
        if (options.LocalAccess != LocalAccessMode.None && !isReadOnly)
        {
            ListenLocally();
        }
    }

    /// <summary>The store of a cluster member.</summary>
    /// <param name="directory">Tells the stores of one program apart.</param>
    /// <param name="options">The logger and the request size limit.</param>
    internal KeyValueStore(string directory, StoreOptions options, IStoreMember member)
    {
        _member = member;
        _options = options;
        _directory = directory;
        _logger = options.LoggerFactory?.CreateLogger(StoreLog.Category);
        _current = () => member.Engine;
        _meter = new StoreMeter(_current, directory, MetricsUse.AreUsed, () => BackupStatus);
        _requestBytesMax = options.OwnRequestBytesMax;
        _timeoutMilliseconds = member.TimeoutMilliseconds;
        _overflow = new OverflowQueue(_timeoutMilliseconds);
        if (options.LocalAccess != LocalAccessMode.None)
        {
            ListenLocally();
        }
    }

    /// <summary>The newest revision. A member of a cluster may be behind the others.</summary>
    public Revision Revision => _current().State.Revision;

    /// <summary>The oldest revision that can be read; -1 when nothing was ever compacted.</summary>
    public Revision CompactRevision => new(_current().State.CompactRevision);

    /// <summary>Opens the store in <paramref name="directory"/>, and creates it if it does not exist.</summary>
    /// <remarks>
    /// The directory of a member that has other members is not changed. It shows all that is in its log, and refuses
    /// writes with <see cref="StoreError.ReadOnly"/>. No lease expires, and no retention or continuous backup runs.
    /// </remarks>
    /// <exception cref="StoreDiskException">The directory cannot be read or is in use by another process.</exception>
    /// <exception cref="StoreDamageException">Durable data is damaged. Nothing was changed.</exception>
    /// <exception cref="StoreVersionException">A newer program wrote the store. Nothing was changed.</exception>
    /// <exception cref="ArgumentException">Some sizes do not fit together.</exception>
    /// <exception cref="IOException">The directory cannot serve <see cref="StoreOptions.LocalAccess"/>.</exception>
    /// <exception cref="PlatformNotSupportedException">This is not Linux, Windows or macOS.</exception>
    public static KeyValueStore Open(string directory, StoreOptions? options = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(directory);
        try
        {
            options ??= new StoreOptions();
            return ReadOnlyStore.IsOfCluster(directory, options)
                ? OpenReadOnly(directory, options)
                : new KeyValueStore(directory, options, opened => StoreEngine.Open(directory, opened));
        }
        catch (DiskException cause)
        {
            throw new StoreDiskException(cause);
        }
    }

    /// <summary>
    /// Opens an empty store in memory, with the behavior of one in a directory. Its content is gone when it is closed:
    /// for tests and caches.
    /// </summary>
    /// <exception cref="ArgumentException">Some sizes do not fit together.</exception>
    public static KeyValueStore OpenInMemory(StoreOptions? options = null) =>
        Open(new MemoryDisk(), InMemory(options ?? new StoreOptions()));

    /// <summary>Memory is allocated on demand, since a test may open hundreds of stores.</summary>
    private static StoreOptions InMemory(StoreOptions options) => options with
    {
        ScrubInterval = null,
        Tuning = options.Tuning with
        {
            FirstLogSegmentBytes = LogOptions.SegmentBytesMin,
            MayCompress = static () => false,
        },
    };

    /// <summary>Opens a store on the caller's disk, which is closed with the store.</summary>
    internal static KeyValueStore Open(IDisk disk, StoreOptions options) =>
        new("", options.SurvivingFailure(), opened => StoreEngine.OpenEmbedded(disk, opened));

    /// <summary>Opens any stopped store without changing its directory.</summary>
    internal static KeyValueStore OpenReadOnly(string directory, StoreOptions options)
    {
        options = options with { ContinuousBackup = null, HistoryRetention = null };
        return new(directory, options, opened => ReadOnlyStore.Open(directory, opened), isReadOnly: true);
    }

    /// <summary>Whether other members take writes too, so that reads may be behind.</summary>
    internal bool IsReplicated => _member is not null;

    private bool IsReadOnly { get; }

    /// <summary>Where the store is, for its logs.</summary>
    internal bool IsDisposed => _isDisposed;

    StoreOptions IConfiguredStore.Options => _options;

    string IConfiguredStore.Directory => _directory;

    private string Location => _directory.Length == 0 ? "memory" : _directory;

    /// <exception cref="ObjectDisposedException">The store was closed.</exception>
    /// <exception cref="StoreException">Stopped: the store has failed.</exception>
    private StoreEngine Engine
    {
        get
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            StoreEngine engine = _current();
            return engine.Failure is null ? engine : throw Stopped();
        }
    }

    /// <summary>Sets a key.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">Any bytes, or none.</param>
    /// <param name="options">Null for a put without a lease that does not return the previous version.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="StoreException">EmptyKey, LeaseNotFound, RequestTooLarge.</exception>
    public ValueTask<PutResult> PutAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        PutForAsync(new StoreCaller(cancellationToken), key, value, options);

    /// <summary>
    /// The synchronous version. The calling thread does all the work, so sequential puts are faster than with
    /// <see cref="PutAsync"/>.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">Any bytes, or none.</param>
    /// <param name="options">Null for a put without a lease that does not return the previous version.</param>
    /// <exception cref="StoreException">EmptyKey, LeaseNotFound, RequestTooLarge.</exception>
    public PutResult Put(Bytes key, Bytes value, PutOptions? options = null) =>
        CallerThread.Wait(PutForAsync(StoreCaller.Waiting, key, value, options));

    private async ValueTask<PutResult> PutForAsync(StoreCaller caller, Bytes key, Bytes value, PutOptions? options)
    {
        TransactionCallback.NoteWrite(this, KeyRange.Single(key));
        await caller.LeaveAsync();
        var request = new ProtoBuffer();
        RequestEncoder.Put(request, key, value, options);
        Refuse(RequestValidator.CheckPut(request.Written));
        ProtoBuffer? response = options?.ReturnPrevious == true ? new ProtoBuffer() : null;
        RequestOutcome outcome = await ProposeAsync(RequestKind.Put, request, response, caller);
        KeyValue? previous = response is null ? null : ResponseDecoder.Previous(response.Written);
        response?.Release();
        return new PutResult(outcome.Revision, previous);
    }

    /// <summary>Deletes keys, all in one revision. If none of them exists, there is no new revision.</summary>
    /// <param name="keys">The keys to delete.</param>
    /// <param name="cancellationToken">Cancels the wait; the deletion may still take place.</param>
    /// <exception cref="StoreException">EmptyKey.</exception>
    public ValueTask<DeleteResult> DeleteAsync(KeyRange keys, CancellationToken cancellationToken = default) =>
        DeleteForAsync(new StoreCaller(cancellationToken), keys);

    /// <summary>The synchronous version, which runs on the calling thread.</summary>
    /// <param name="keys">The keys to delete.</param>
    /// <exception cref="StoreException">EmptyKey.</exception>
    public DeleteResult Delete(KeyRange keys) => CallerThread.Wait(DeleteForAsync(StoreCaller.Waiting, keys));

    private async ValueTask<DeleteResult> DeleteForAsync(StoreCaller caller, KeyRange keys)
    {
        TransactionCallback.NoteWrite(this, keys);
        await caller.LeaveAsync();
        WarnOfPrefix(keys);
        var request = new ProtoBuffer();
        RequestEncoder.DeleteRange(request, keys);
        Refuse(RequestValidator.CheckDeleteRange(request.Written));
        var response = new ProtoBuffer();
        RequestOutcome outcome = await ProposeAsync(RequestKind.DeleteRange, request, response, caller);
        long deleted = ResponseDecoder.Number(response.Written, 2);
        response.Release();
        return new DeleteResult(outcome.Revision, deleted);
    }

    /// <summary>Runs a transaction. If its conditions do not hold, that is a result and not an error.</summary>
    /// <param name="transaction">The conditions and operations.</param>
    /// <param name="cancellationToken">Cancels the wait; the transaction may still take place as a whole.</param>
    /// <exception cref="StoreException">
    /// EmptyKey, DuplicateKey, TooManyOperations, LeaseNotFound, Compacted, FutureRevision, RequestTooLarge: nothing
    /// was changed. AnswerTooLarge: the transaction took place.
    /// </exception>
    /// <exception cref="StoreDiskException">The transaction took place, and its response cannot be read.</exception>
    public ValueTask<TransactionResult> TransactAsync(
        Transaction transaction, CancellationToken cancellationToken = default) =>
        TransactForAsync(new StoreCaller(cancellationToken), transaction);

    /// <summary>The synchronous version, which runs on the calling thread.</summary>
    /// <param name="transaction">The conditions and operations.</param>
    /// <exception cref="StoreException">As for <see cref="TransactAsync"/>.</exception>
    public TransactionResult Transact(Transaction transaction) =>
        CallerThread.Wait(TransactForAsync(StoreCaller.Waiting, transaction));

    private async ValueTask<TransactionResult> TransactForAsync(StoreCaller caller, Transaction transaction)
    {
        await caller.LeaveAsync();
        ArgumentNullException.ThrowIfNull(transaction);
        if (transaction is { When.Count: 0, Then.Count: 0, Otherwise.Count: 0 })
        {
            return new TransactionResult(await SynchronizeAsync(caller), Succeeded: true, []);
        }

        var request = new ProtoBuffer();
        transaction.Write(request);
        WarnOfPrefix(transaction.FindLikelyPrefix());
        Refuse(RequestValidator.CheckTxn(request.Written, Engine.Limits, out int plainPuts));
        if (plainPuts > 0)
        {
            // The results are known, so no response is encoded and decoded.
            RequestOutcome written = await ProposeAsync(RequestKind.Txn, request, response: null, caller);
            var results = new OperationResult[plainPuts];
            Array.Fill(results, OperationResult.Nothing);
            return new TransactionResult(written.Revision, Succeeded: true, results);
        }

        var response = new ProtoBuffer();
        RequestOutcome outcome = await ProposeAsync(RequestKind.Txn, request, response, caller);
        TransactionResult result = ResponseDecoder.Txn(
            response.Written, outcome.Revision, transaction.Then.Count);
        response.Release();
        return result;
    }

    /// <summary>
    /// An empty transaction only takes its place after all completed writes, which needs no entry in the log. See
    /// <see cref="LatestReads"/>.
    /// </summary>
    internal async ValueTask<Revision> SynchronizeAsync(StoreCaller caller)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        caller.Cancellation.ThrowIfCancellationRequested();
        if (_member is not null)
        {
            Refuse(await caller.FollowAsync(_member.SynchronizeAsync()));
        }

        return Engine.State.Revision;
    }

    /// <summary>
    /// Makes revisions before <paramref name="revision"/> unreadable. Their space is reclaimed in the background.
    /// </summary>
    /// <param name="revision">The oldest revision that stays readable.</param>
    /// <param name="physical">
    /// Whether to wait until the compacted versions are removed from the database. Backups in progress delay that.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait; the compaction may still take place.</param>
    /// <exception cref="StoreException">
    /// Compacted: the revision was compacted before. FutureRevision. Stopped.
    /// </exception>
    public async ValueTask CompactAsync(
        Revision revision, bool physical = false, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        var request = new ProtoBuffer();
        RequestEncoder.Compaction(request, revision.Value, physical);
        await ProposeAsync(RequestKind.Compact, request, null, new StoreCaller(cancellationToken));
        if (physical)
        {
            await ReadAsync(async engine =>
            {
                await engine.WaitUntilTrimmedAsync(revision, cancellationToken);
                return revision;
            });
        }
    }

    /// <summary>
    /// Closes the store. Writes in progress are completed, and a checkpoint makes the next start quick.
    /// </summary>
    /// <exception cref="StoreDiskException">
    /// The checkpoint failed. The store is closed all the same, and its log has all acknowledged writes.
    /// </exception>
    public async ValueTask DisposeAsync()
    {
        bool isFirst = BeginClose();
        await CallerThread.LeaveAsync();
        try
        {
            await StopAsync();
        }
        catch (DiskException cause)
        {
            throw new StoreDiskException(cause);
        }

        EndClose(isFirst);
    }

    /// <summary>Closes the store, for code that cannot await.</summary>
    /// <inheritdoc cref="DisposeAsync" path="/exception"/>
    public void Dispose()
    {
        bool isFirst = BeginClose();
        WaitUntilStopped();
        EndClose(isFirst);
    }

    private void WaitUntilStopped()
    {
        try
        {
            CallerThread.Wait(StopAsync());
        }
        catch (DiskException cause)
        {
            throw new StoreDiskException(cause);
        }
    }

    private bool BeginClose()
    {
        bool isFirst = !_isDisposed;
        _isDisposed = true;
        using CancellationTokenSource? retention = Interlocked.Exchange(ref _retention, null);
        retention?.Cancel();
        Interlocked.Exchange(ref _listener, null)?.Dispose();
        _meter.Dispose();
        return isFirst;
    }

    private ValueTask StopAsync()
    {
        if (_backup is null)
        {
            return _owned?.DisposeAsync() ?? default;
        }

        return new ValueTask(LoopWorkers.RunWaiting(() =>
        {
            _backup.FinishBase();
            try
            {
                CallerThread.Wait(_owned!.DisposeAsync());
            }
            finally
            {
                _backup.FinishChanges();
            }
        }));
    }

    private void EndClose(bool isFirst)
    {
        if (isFirst && _owned is not null)
        {
            _logger?.Closed(Location, Revision.Value);
        }
    }

    private void WarnOfPrefix(KeyRange keys)
    {
        if (keys.MayMeanPrefix)
        {
            (_prefixWarning ??= new PrefixWarning(_logger, key => Get(key) is not null)).Check(keys);
        }
    }

    private ValueTask<RequestOutcome> ProposeAsync(
        RequestKind kind, ProtoBuffer request, ProtoBuffer? response, StoreCaller caller) => StoreTraces.IsOn
        ? TraceCommitAsync(kind, request, response, caller)
        : CommitAsync(kind, request, response, caller);

    private ValueTask<RequestOutcome> TraceCommitAsync(
        RequestKind kind, ProtoBuffer request, ProtoBuffer? response, StoreCaller caller) =>
        StoreTraces.RunAsync(kind.ToString(), Location, () => CommitAsync(kind, request, response, caller));

    private async ValueTask<RequestOutcome> CommitAsync(
        RequestKind kind, ProtoBuffer request, ProtoBuffer? response, StoreCaller caller)
    {
        if (caller.Cancellation.IsCancellationRequested)
        {
            throw CanceledBeforeStart(caller);
        }

        if (IsReadOnly)
        {
            return ReadWithoutLog(kind, request, response);
        }

        StoreEngine engine = Engine;
        long began = _meter.BeginCommit();
        RequestOutcome outcome;
        if (caller.Waits)
        {
            PooledSteps.BeginWait();
        }

        try
        {
            // Done only once, however long the call waits in the overflow queue, because it may take many reads.
            // A transaction that needs no response has no compares, and one without results compares few keys.
            ReadOnlyMemory<byte> message = kind == RequestKind.Txn && response is { OmitsResults: false }
                ? engine.Readers.CompareEarly(request.WrittenMemory)
                : request.WrittenMemory;
            outcome = new RequestOutcome(StoreError.TooManyRequests, default, default);
            if (_overflow.IsEmpty)
            {
                ValueTask<RequestOutcome> applied = BeginAsync(engine, kind, message, response, caller);
                outcome = caller.Waits ? CallerThread.Wait(applied) : await applied;
            }

            if (outcome.Error == StoreError.TooManyRequests)
            {
                outcome = await WaitInQueueAsync(engine, kind, message, response, caller);
            }
        }
        catch (Exception exception) when (engine.Failure is not null || IsStopped(exception))
        {
            throw Stopped();
        }
        catch (DiskException cause)
        {
            throw new StoreDiskException(cause);
        }
        catch (OperationCanceledException)
        {
            throw CanceledBeforeStart(caller);
        }
        finally
        {
            if (caller.Waits)
            {
                PooledSteps.EndWait();
            }
        }

        _meter.EndCommit(began);
        request.Release();
        return RequireApplied(outcome, caller);
    }

    private RequestOutcome RequireApplied(RequestOutcome outcome, StoreCaller caller)
    {
        if (outcome.Error == StoreError.Canceled)
        {
            // The response is not released, because the apply thread may still write into it.
            var unknown = new StoreException(StoreError.Canceled);
            throw new OperationCanceledException(unknown.Message, unknown, caller.Cancellation);
        }

        Refuse(outcome.Error);
        return outcome;
    }

    private ValueTask<RequestOutcome> BeginAsync(
        StoreEngine engine, RequestKind kind, ReadOnlyMemory<byte> message, ProtoBuffer? response, StoreCaller caller)
    {
        // Authentication applies only to servers: whoever can open the directory may do everything.
        (RequestKind proposed, ReadOnlyMemory<byte> bytes) = engine.State.IsProtected
            ? (RequestKind.Conditional, ConditionalRequest.Of(kind, message.Span))
            : (kind, message);
        Refuse(bytes.Length > _requestBytesMax ? StoreError.RequestTooLarge : StoreError.None);
        var timeout = new ProposalTimeout(_timeoutMilliseconds, caller.Cancellation);
        return engine.ProposeAsync(proposed, bytes, response, caller.ContinuesOn, timeout);
    }

    private static OperationCanceledException CanceledBeforeStart(StoreCaller caller) =>
        new("canceled before it began: nothing happened", caller.Cancellation);

    /// <summary>A separate method, so that only callers that must wait allocate the closure.</summary>
    private ValueTask<RequestOutcome> WaitInQueueAsync(
        StoreEngine engine, RequestKind kind, ReadOnlyMemory<byte> message, ProtoBuffer? response,
        StoreCaller caller) =>
        _overflow.ProposeAsync(() => BeginAsync(engine, kind, message, response, caller), caller);
}
