using System.Buffers;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Host.Diagnostics;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store;

// Reads: the synchronous ones are local, and the asynchronous ones linearizable.
public sealed partial class KeyValueStore
{
    /// <summary>
    /// Reads the current version of a key; null if the key does not exist. The read is linearizable: it sees every
    /// write that has completed, in whichever program.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="StoreException">EmptyKey. TimedOut: the store has no majority.</exception>
    public ValueTask<KeyValue?> GetAsync(Bytes key, CancellationToken cancellationToken = default) =>
        ReadLatestAsync(nameof(Range), key, static (store, key) => store.ReadKey(key), cancellationToken);

    /// <summary>
    /// Reads keys in their order, at the current or an older revision. The read is linearizable, like
    /// <see cref="GetAsync"/>.
    /// </summary>
    /// <param name="query">What to read.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="StoreException">
    /// EmptyKey, Compacted, FutureRevision. TimedOut: the store has no majority.
    /// </exception>
    public async ValueTask<RangeResult> RangeAsync(RangeQuery query, CancellationToken cancellationToken = default)
    {
        CallerContext.Leave();
        ArgumentNullException.ThrowIfNull(query);
        cancellationToken.ThrowIfCancellationRequested();
        if (query.Revision is { Value: > 0 } past && past <= Revision)
        {
            // All members agree on a past revision, so the later pages of a list need no majority.
            return Range(query);
        }

        return await ReadLatestAsync(
            nameof(Range), query, static (store, query) => store.ReadRange(query), cancellationToken);
    }

    /// <summary>
    /// Reads the current version of a key; null if the key does not exist. The read is local: a member of a cluster
    /// needs no majority for it, and may miss other programs' latest writes. <see cref="GetAsync"/> never does.
    /// </summary>
    /// <exception cref="StoreException">EmptyKey.</exception>
    public KeyValue? Get(Bytes key) => StoreTraces.IsOn ? TraceGet(key) : ReadKey(key);

    private KeyValue? ReadKey(Bytes key)
    {
        StoreEngine engine = BeginGet(key.Span);
        try
        {
            return engine.Readers.Get(key.Span);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <summary>
    /// Copies the current value of a key into the caller's buffer and allocates nothing: for programs that read very
    /// often.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="destination">Receives the value.</param>
    /// <returns>Whether the key exists.</returns>
    /// <exception cref="StoreException">EmptyKey.</exception>
    public bool TryGetValue(ReadOnlySpan<byte> key, IBufferWriter<byte> destination)
    {
        StoreEngine engine = BeginGet(key);
        try
        {
            return engine.Readers.TryCopyValue(key, destination);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <summary>
    /// Reads keys in their order, at the current or an older revision. The read is local, like <see cref="Get"/>.
    /// </summary>
    /// <exception cref="StoreException">EmptyKey, Compacted, FutureRevision.</exception>
    /// <exception cref="StoreDamageException">The bytes on the disk are not the ones that were written.</exception>
    /// <exception cref="StoreDiskException">The disk cannot be read.</exception>
    public RangeResult Range(RangeQuery query) => StoreTraces.IsOn ? TraceRange(query) : ReadRange(query);

    private RangeResult ReadRange(RangeQuery query)
    {
        ArgumentNullException.ThrowIfNull(query);
        _meter.CountRange();
        CatchUpIfWanted();
        WarnOfPrefix(query.Keys);
        var request = new ProtoBuffer();
        RequestEncoder.Range(request, query);
        Refuse(RequestValidator.CheckRange(request.Written));
        var response = new ProtoBuffer();
        var range = RangeRequest.Parse(request.Written);
        List<KeyValue> keyValues = [];
        Refuse(Read(range, keyValues, response, out Revision current));
        RangeResult result = ResponseDecoder.Range(response.Written, current, keyValues);
        request.Release();
        response.Release();
        return result;
    }

    private KeyValue? TraceGet(Bytes key) => StoreTraces.Run(nameof(Range), Location, () => ReadKey(key));

    private RangeResult TraceRange(RangeQuery query) =>
        StoreTraces.Run(nameof(Range), Location, () => ReadRange(query));

    /// <param name="operation">The name of the span.</param>
    private ValueTask<T> ReadLatestAsync<TArgument, T>(
        string operation, TArgument argument, Func<KeyValueStore, TArgument, T> read, CancellationToken cancellation) =>
        StoreTraces.IsOn
            ? TraceReadAsync(operation, argument, read, cancellation)
            : SynchronizeAndReadAsync(argument, read, cancellation);

    private ValueTask<T> TraceReadAsync<TArgument, T>(
        string operation, TArgument argument, Func<KeyValueStore, TArgument, T> read, CancellationToken cancellation) =>
        StoreTraces.RunAsync(operation, Location, () => SynchronizeAndReadAsync(argument, read, cancellation));

    private async ValueTask<T> SynchronizeAndReadAsync<TArgument, T>(
        TArgument argument, Func<KeyValueStore, TArgument, T> read, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (IsReplicated)
        {
            await CallerThread.LeaveAsync();
            await SynchronizeAsync(new StoreCaller(cancellation));
        }

        return read(this, argument);
    }

    private StoreEngine BeginGet(ReadOnlySpan<byte> key)
    {
        _meter.CountRange();
        Refuse(key.IsEmpty ? StoreError.EmptyKey : StoreError.None);
        CatchUpIfWanted();
        return Engine;
    }

    private void CatchUpIfWanted()
    {
        if (IsReplicated)
        {
            LatestReads.Arrive(this);
        }
    }

    private StoreError Read(
        scoped in RangeRequest request, List<KeyValue> keyValues, ProtoBuffer response, out Revision current)
    {
        try
        {
            return Engine.Readers.Range(request, keyValues, response, out current);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    /// <summary>Of all that needs the log, a read-only store serves only transactions without a write.</summary>
    private RequestOutcome ReadWithoutLog(RequestKind kind, ProtoBuffer request, ProtoBuffer? response) =>
        Read(engine =>
        {
            if (kind != RequestKind.Txn || !RequestValidator.IsReadOnly(new TxnRequest(request.Written)))
            {
                throw Refusal(StoreError.ReadOnly);
            }

            var txn = new TxnRequest(request.Written) { Permit = AccessPermit.Owner };
            Refuse(engine.Readers.Txn(txn, response!, out Revision current, out _));
            request.Release();
            return new RequestOutcome(StoreError.None, current, engine.State.AppliedTerm);
        });

    private T Read<T>(Func<StoreEngine, T> read)
    {
        CatchUpIfWanted();
        try
        {
            return read(Engine);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
    }

    private async ValueTask<T> ReadAsync<T>(Func<StoreEngine, ValueTask<T>> read)
    {
        try
        {
            return await read(Engine);
        }
        catch (Exception cause) when (cause is DiskException or StoreDamageException)
        {
            throw ReportRead(cause);
        }
        catch (StoreException exception) when (IsStopped(exception))
        {
            throw Stopped();
        }
    }
}
