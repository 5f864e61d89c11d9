using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.ApiServer.Storage;

/// <summary>
/// The few operations that the API server needs of a store. They equal kube-apiserver's, so any etcd v3 will do
/// (apiserver, pkg/storage/etcd3/store.go).
/// </summary>
internal sealed class ObjectStorage
{
    /// <summary>etcd's default limit of operations in a transaction (--max-txn-ops).</summary>
    public const int KeysPerTxnMax = 128;

    private const int HistoryPassesMax = 32;

    /// <summary>A key that never exists; kube-apiserver probes the same.</summary>
    private static readonly byte[] Probe = "/registry/health"u8.ToArray();

    private readonly IKeyValueStore _store;
    private readonly SharedLeases _leases;

    /// <param name="store">Has all objects.</param>
    /// <param name="time">Decides when a lease of the store is too old for another object.</param>
    public ObjectStorage(IKeyValueStore store, TimeProvider time)
    {
        (_store, Time) = (store, time);
        _leases = new SharedLeases(store, time);
        CountsKeyByKey = store is EtcdClient;
    }

    /// <summary>Encrypts what is written and decrypts what is read; null if all is stored as it comes.</summary>
    public IValueTransformer? Transformer { get; init; }

    /// <summary>Null if the store enforces its quota itself.</summary>
    public IStoreSpace? Space { get; init; }

    /// <summary>
    /// Whether the store may be etcd, where even a short page takes time for each key of its range. Our own store
    /// remembers the count for the next page, provided that the range keeps its end.
    /// </summary>
    public bool CountsKeyByKey { get; init; }

    /// <summary>Limits this server's concurrent passes over the revision history, which are expensive.</summary>
    public SemaphoreSlim HistoryPasses { get; } = new(HistoryPassesMax);

    public TimeProvider Time { get; }

    /// <summary>Whether the store is no fuller than this.</summary>
    public async ValueTask<bool> HasRoomAsync(SpaceLevel limit, CancellationToken cancellation) =>
        Space is null || limit == SpaceLevel.Exhausted || await Space.MakeRoomAsync(cancellation) <= limit;

    /// <summary>
    /// Refuses a write for lack of space, unless its condition fails anyway. Servers and nodes start by creating
    /// objects that mostly exist, and must learn that they do.
    /// </summary>
    public async ValueTask<ApiResult<WriteOutcome>> RefuseAsync(
        ObjectWrite write, StatusError error, CancellationToken cancellation) =>
        await TryAsync(write, cancellation) is { IsOK: true, Value.Succeeded: false } lost ? lost : error;

    /// <summary>Reads keys; the result's memory is valid until it is disposed of.</summary>
    public async ValueTask<ApiResult<RangeReply>> ReadAsync(RangeCommand query, CancellationToken cancellation)
    {
        RpcResult<RangeReply> result = await RangeAsync(query, cancellation);
        return !result.IsOK ? StorageErrors.Of(result.Status)
            : query.KeysOnly || !Transformer.AppliesToAny(result.Value.Values) ? result.Value
            : await DecryptAsync(result.Value, isList: !query.Keys.RangeEnd.IsEmpty, cancellation);
    }

    /// <summary>
    /// Whether an object is encrypted with a key other than the current write key, or not at all. Even an update that
    /// changes nothing must then write it (apiserver, pkg/storage/etcd3/store.go: GuaranteedUpdate).
    /// </summary>
    /// <param name="read">As a read gave it.</param>
    public async ValueTask<bool> IsStaleAsync(StoredValue read, CancellationToken cancellation)
    {
        if (!Transformer.AppliesTo(read))
        {
            return false;
        }

        RpcResult<RangeReply> result =
            await RangeAsync(new RangeCommand(KeyBounds.Single(read.Key)), cancellation);
        using RangeReply? found = result.Value;
        // When in doubt, write it: a key rotation must not skip an object and report success.
        return found?.Values is not [var stored]
            || await Transformer!.DecryptAsync(stored, cancellation) is not { Error: null, IsStale: false };
    }

    /// <summary>Reads the newest value of one key. The result owns its memory.</summary>
    public async ValueTask<ApiResult<KeyResult>> ReadAsync(ReadOnlyMemory<byte> key, CancellationToken cancellation)
    {
        ApiResult<RangeReply> read =
            await ReadAsync(new RangeCommand(KeyBounds.Single(key)) { Limit = 1 }, cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        StoredValue? stored = found.Values.Count == 0 ? null : found.Values[0];
        return new KeyResult(stored is null ? null : stored with { Key = key, Value = stored.Value.ToArray() });
    }

    /// <summary>The store's revision, not older than any write acknowledged before the call.</summary>
    public async ValueTask<ApiResult<CurrentRevision>> ReadRevisionAsync(CancellationToken cancellation)
    {
        ApiResult<RangeReply> read =
            await ReadAsync(new RangeCommand(KeyBounds.Single(Probe)) { CountOnly = true }, cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        return new CurrentRevision(found.Header.Revision);
    }

    /// <summary>Reads several keys as of one revision, in the given order; missing keys are left out.</summary>
    public async ValueTask<ApiResult<IReadOnlyList<StoredValue>>> ReadAsync(
        IEnumerable<string> keys, Revision revision, CancellationToken cancellation)
    {
        RpcResult<TxnReply> result = await TxnAsync(
            new TxnCommand
            {
                Success =
                [
                    .. keys.Select(key => new TxnOperation.Range(
                        new RangeCommand(KeyBounds.Single(Encoding.UTF8.GetBytes(key))) { Revision = revision })),
                ],
            },
            cancellation);
        if (!result.IsOK)
        {
            return StorageErrors.Of(result.Status);
        }

        List<StoredValue> found =
            [.. result.Value.Outcomes.OfType<TxnOutcome.Range>().SelectMany(outcome => outcome.Result.Values)];
        return Transformer.AppliesToAny(found)
            ? await Transformer!.DecryptAsync(found, isList: true, cancellation)
            : found;
    }

    /// <summary>Writes a key if the conditions hold.</summary>
    public async ValueTask<ApiResult<WriteOutcome>> WriteAsync(ObjectWrite write, CancellationToken cancellation)
    {
        if (write.IsDryRun)
        {
            return await TryAsync(write, cancellation);
        }

        ApiResult<ObjectWrite> encrypted = Transformer?.Encrypt(write) ?? write;
        if (!encrypted.IsOK)
        {
            return encrypted.Error;
        }

        LeaseId lease = default;
        if (write is { Value: not null, TimeToLive.Ticks: > 0 })
        {
            ApiResult<LeaseReply> taken = await _leases.TakeAsync(write.TimeToLive, cancellation);
            if (!taken.IsOK)
            {
                return taken.Error;
            }

            lease = taken.Value.Lease;
        }

        TxnCommand command = OneChangePerKind.Require(ToCommand(encrypted.Value, lease));
        RpcResult<TxnReply> result = await TxnAsync(WithRecords(command, write.Records), cancellation);
        bool lacksRecords = write.Records.Count > 0
            && (result.Status == EtcdErrors.NoSpace || result.Status == EtcdErrors.RequestTooLarge);
        if (lacksRecords)
        {
            result = await TxnAsync(command, cancellation);
        }

        if (!result.IsOK)
        {
            StatusError error = Explain(result.Status);
            return result.Status == EtcdErrors.NoSpace ? await RefuseAsync(write, error, cancellation) : error;
        }

        StoredValue? current =
            result.Value.Outcomes is [TxnOutcome.Range { Result.Values: [var found] }] ? found : null;
        var outcome = new WriteOutcome(result.Value.Succeeded, result.Value.Header.Revision, current)
        {
            LacksRecords = lacksRecords,
        };
        return Transformer.AppliesTo(current) ? await DecryptAsync(outcome, write, cancellation) : outcome;
    }

    /// <summary>
    /// Watches all changes below a prefix after a revision, with previous values. They are not decrypted: only the
    /// caller knows which it needs, and whether it may wait for their keys.
    /// </summary>
    /// <param name="prefix">Empty for all keys.</param>
    /// <param name="after">The last revision that the caller has.</param>
    /// <param name="progressInterval">How often to request a progress notification; null for never.</param>
    public IAsyncEnumerable<WatchReply> WatchAsync(
        ReadOnlyMemory<byte> prefix,
        Revision after,
        TimeSpan? progressInterval,
        CancellationToken cancellation) =>
        _store.WatchAsync(
            new WatchCommand(KeyBounds.Prefix(prefix))
            {
                Start = new Revision(after.Value + 1),
                ReturnPrevious = true,
                ProgressNotify = true,
                ProgressInterval = progressInterval,
            },
            cancellation);

    private static TxnCommand ToCommand(ObjectWrite write, LeaseId lease) => new()
    {
        Compares =
        [
            TxnCompare.ModRevisionIs(write.Key, write.Expected),
            .. write.Guards.Select(static guard => TxnCompare.ModRevisionIs(guard.Key, guard.Expected)),
            .. write.ExtraWrites.Select(static extra => TxnCompare.ModRevisionIs(extra.Key, extra.Expected)),
        ],
        Success =
            [ToOperation(write, lease), .. write.ExtraWrites.Select(static extra => ToOperation(extra, default))],
        Failure = [new TxnOperation.Range(new RangeCommand(KeyBounds.Single(write.Key)))],
    };

    private static TxnCommand WithRecords(TxnCommand command, IReadOnlyList<PutCommand> records) => records.Count == 0
        ? command
        : command with { Success = [.. command.Success, .. records.Select(static put => new TxnOperation.Put(put))] };

    private static TxnOperation ToOperation(ObjectWrite write, LeaseId lease) => write.Value is { } value
        ? new TxnOperation.Put(new PutCommand(write.Key, value) { Lease = lease })
        : new TxnOperation.DeleteRange(new DeleteRangeCommand(KeyBounds.Single(write.Key)));

    private ValueTask<RpcResult<RangeReply>> RangeAsync(RangeCommand query, CancellationToken cancellation) =>
        RequestLatency.MeasureAsync("etcd", _store.RangeAsync(query, cancellation));

    private ValueTask<RpcResult<TxnReply>> TxnAsync(TxnCommand command, CancellationToken cancellation) =>
        RequestLatency.MeasureAsync("etcd", _store.TxnAsync(command, cancellation));

    private async ValueTask<ApiResult<RangeReply>> DecryptAsync(
        RangeReply read, bool isList, CancellationToken cancellation)
    {
        ApiResult<IReadOnlyList<StoredValue>> plain = default;
        try
        {
            plain = await Transformer!.DecryptAsync(read.Values, isList, cancellation);
            return plain.IsOK ? read with { Values = plain.Value } : plain.Error;
        }
        finally
        {
            if (plain.Value is null)
            {
                read.Dispose();
            }
        }
    }

    /// <summary>A creation needs only to know that the name is taken, even by something that it cannot read.</summary>
    private async ValueTask<ApiResult<WriteOutcome>> DecryptAsync(
        WriteOutcome outcome, ObjectWrite write, CancellationToken cancellation)
    {
        Transformed plain = await Transformer!.DecryptAsync(outcome.Current!, cancellation);
        return plain.Error is null ? outcome with { Current = outcome.Current! with { Value = plain.Value } }
            : write.Expected.Value == 0 ? outcome
            : InternalErrors.Of(plain.Error);
    }

    /// <summary>If the shared lease was revoked, the next write takes a new one.</summary>
    private StatusError Explain(RpcStatus status)
    {
        if (status == EtcdErrors.LeaseNotFound)
        {
            _leases.Forget();
        }

        return StorageErrors.OfWrite(status);
    }

    /// <summary>A dry run: reads the key and says whether the write would have succeeded.</summary>
    private async ValueTask<ApiResult<WriteOutcome>> TryAsync(ObjectWrite write, CancellationToken cancellation)
    {
        ApiResult<KeyResult> read = await ReadAsync(write.Key, cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        StoredValue? current = read.Value.Stored;
        Revision found = current?.ModRevision ?? default;
        return new WriteOutcome(found == write.Expected, found, current);
    }
}
