using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Rpc;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.History;

/// <summary>
/// Keeps the history within its retention and its budget, by deleting the oldest changes. Every server does so, which
/// needs no agreement: deleting a key twice does no harm. Writes never wait for it; if it falls behind, their records
/// are cut short or left out.
/// </summary>
internal sealed class HistoryTrimmer(IKeyValueStore store, ObjectStorage storage, HistoryBudget budget, ILogger logger)
{
    /// <summary>Above this part of the budget, writes wake the trimmer.</summary>
    private const double HighMark = 0.85;

    /// <summary>It trims down to this part.</summary>
    private const double LowMark = 0.75;

    /// <summary>The rest of the budget is left to records without states, which still say who did what.</summary>
    private const double StatesMark = 0.95;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly long _startedAt = ChangeKey.TimeOf(storage.Time.GetUtcNow());

    /// <summary>For each source, the time after the last change that this server could not record.</summary>
    private readonly long[] _missingUntil = [0, 0];

    /// <summary>For each source, the horizon that the store is known to have at least.</summary>
    private readonly long[] _horizons = [-1, -1];

    private volatile TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _reservedBytes;
    private long? _observedAt;

    public ChangeLedger Ledger { get; } = new();

    public HistoryBudget Budget => budget;

    /// <summary>Asks an external store how full it is; null if it cannot be asked.</summary>
    public Func<Task<StoreReport>>? DescribeStore { get; init; }

    /// <summary>
    /// Takes room for a record until <see cref="Release"/>, by when the ledger counts it or soon will.
    /// </summary>
    public bool TryReserve(long bytes, bool mayUseLast)
    {
        long limit = budget.Bytes;
        long used = Ledger.Bytes + Interlocked.Add(ref _reservedBytes, bytes);
        if (used > limit * HighMark)
        {
            _woken.TrySetResult();
        }

        bool fits = used <= (mayUseLast ? limit : limit * StatesMark);
        Release(fits ? 0 : bytes);
        return fits;
    }

    public void Release(long bytes) => Interlocked.Add(ref _reservedBytes, -bytes);

    public void NoteMissing(ChangeKey change)
    {
        Volatile.Write(ref _missingUntil[(int)change.Source], change.Time + 1);
        _woken.TrySetResult();
    }

    /// <summary>The time from which no change of a source is missing.</summary>
    public async ValueTask<ApiResult<DateTimeOffset>> ReadHorizonAsync(
        ChangeSource source, CancellationToken cancellation)
    {
        ApiResult<KeyResult> read = await storage.ReadAsync(ChangeKey.HorizonOf(source), cancellation);
        long stored = read.Value?.Stored is { } value ? HistoryHorizon.TimeIn(value) : _startedAt;
        return read.IsOK
            ? ChangeKey.ToDate(Math.Max(stored, Volatile.Read(ref _missingUntil[(int)source])))
            : read.Error;
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            _woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            RpcStatus status = await StepAsync(cancellation);
            if (!status.IsOK)
            {
                cancellation.ThrowIfCancellationRequested();
                logger.HistoryNotTrimmed(status.ToString());
            }

            // The pause lets the watch cache report the deletions, and makes a flood of writes share the next step.
            await Task.Delay(
                status.IsOK ? RetryDelays.UntilReady : RetryDelays.AfterLastingFailure, storage.Time, cancellation);
            await using ITimer timer = storage.Time.CreateTimer(
                _ => _woken.TrySetResult(), null, status.IsOK ? Interval : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            await _woken.Task.WaitAsync(cancellation);
        }
    }

    /// <summary>Deletes the whole history, as when it was turned off.</summary>
    public static async Task ClearAsync(IKeyValueStore store, TimeProvider time, CancellationToken cancellation)
    {
        // The indexes sort first, so each record goes with the entry that has its size.
        var all = KeyBounds.Prefix(Encoding.UTF8.GetBytes(ChangeKey.Root));
        while (!(await DeleteAsync(store, all, cancellation)).IsOK)
        {
            await Task.Delay(RetryDelays.AfterLastingFailure, time, cancellation);
        }
    }

    private static IEnumerable<byte[]> KeysOf(StoredValue entry) => ChangeKey.Read(entry.Key.Span) is { } change
        ? [change.OfRecord, entry.Key.ToArray()]
        : [entry.Key.ToArray()];

    /// <summary>
    /// How many entries to delete together, at least one. Each server's watch gets all values that a transaction has
    /// deleted in one response.
    /// </summary>
    private static int CountBatch(IReadOnlyList<StoredValue> entries)
    {
        int count = 0;
        for (long bytes = 0; count < entries.Count && bytes < ObjectPages.PageBytes; count++)
        {
            bytes += ChangeKey.TryReadCost(entries[count].Key.Span, out _, out _, out long cost) ? cost : 0;
        }

        return count;
    }

    private static async Task<RpcStatus> DeleteAsync(IKeyValueStore store, KeyBounds keys, CancellationToken stop)
    {
        while (true)
        {
            RpcResult<RangeReply> read = await store.RangeAsync(
                new RangeCommand(keys) { KeysOnly = true, Limit = ObjectStorage.KeysPerTxnMax / 2 }, stop);
            using RangeReply? page = read.Value;
            if (page is not { Values.Count: > 0 })
            {
                return read.Status;
            }

            int count = CountBatch(page.Values);
            var deletion = new TxnCommand
            {
                Success =
                [
                    .. from key in page.Values.Take(count).SelectMany(KeysOf)
                       select new TxnOperation.DeleteRange(new DeleteRangeCommand(KeyBounds.Single(key))),
                ],
            };
            if (await store.TxnAsync(deletion, stop) is { IsOK: false } failed)
            {
                return failed.Status;
            }

            keys = keys with { Key = page.Values[count - 1].Key.ToArray() };
        }
    }

    private async Task<RpcStatus> StepAsync(CancellationToken cancellation)
    {
        if (DescribeStore is not null && (_observedAt is not { } at || storage.Time.GetElapsedTime(at) >= Interval))
        {
            _observedAt = storage.Time.GetTimestamp();
            budget.Observe(await DescribeStore().WaitAsync(cancellation));
        }

        RpcStatus status = await LedgerCount.RunAsync(store, Ledger, cancellation);
        long oldest =
            ChangeKey.TimeOf(storage.Time.GetUtcNow()) - (budget.Retention.Ticks / TimeSpan.TicksPerMicrosecond);
        foreach (ChangeSource source in ChangeKey.Sources)
        {
            long cutoff = Ledger.FindCutoff(source, oldest, (long)(budget.Bytes * LowMark));
            status = status.IsOK ? await TrimAsync(source, cutoff, cancellation) : status;
        }

        return status;
    }

    /// <summary>The horizon rises first, so that no reader takes a half-deleted stretch for complete.</summary>
    private async Task<RpcStatus> TrimAsync(ChangeSource source, long cutoff, CancellationToken cancellation)
    {
        long horizon = Math.Max(cutoff, Volatile.Read(ref _missingUntil[(int)source]));
        RpcStatus status = horizon <= _horizons[(int)source]
            ? RpcStatus.OK
            : await HistoryHorizon.RaiseAsync(store, source, horizon, _startedAt, cancellation);
        _horizons[(int)source] = status.IsOK ? Math.Max(horizon, _horizons[(int)source]) : -1;
        // A full etcd takes no puts, and deleting is what helps it.
        if (cutoff == 0 || (!status.IsOK && status != EtcdErrors.NoSpace))
        {
            return status;
        }

        KeyBounds older = ChangeKey.Between(ChangeKey.IndexOf(source), ChangeKey.StampOf(cutoff - 1), since: 0);
        return await DeleteAsync(store, older, cancellation) is { IsOK: false } failed ? failed : status;
    }
}
