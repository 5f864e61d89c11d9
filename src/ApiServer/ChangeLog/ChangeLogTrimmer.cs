using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Rpc;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// Keeps the change log within its retention and its budget, by deleting the oldest changes. Every server does so,
/// which needs no agreement: deleting a key twice does no harm. Writes never wait for it; if it falls behind, their
/// records are cut short or left out.
/// </summary>
internal sealed class ChangeLogTrimmer(
    IKeyValueStore store, ObjectStorage storage, ChangeLogBudget budget, ILogger logger)
{
    /// <summary>Above this part of the budget, writes wake the trimmer.</summary>
    private const double HighMark = 0.85;

    /// <summary>Trimming ends at this fraction of the budget.</summary>
    private const double LowMark = 0.75;

    /// <summary>The rest of the budget is left to records without states, which still say who did what.</summary>
    private const double StatesMark = 0.95;

    /// <summary>
    /// In an external store, trimming makes no room until the next compaction. So controllers get only this part of the
    /// budget, and their bursts leave room for people's changes.
    /// </summary>
    private const double ControllersMark = 0.9;

    /// <summary>So many steps may fail in a row, as during an election, before that is a trouble.</summary>
    private const int FailuresMax = 2;

    private const string MakeRoom = "free space on the masters' disks, delete objects, or raise the store's quota";

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>While nothing is recorded: whoever has made room wants to see that it was enough.</summary>
    private static readonly TimeSpan StoppedInterval = TimeSpan.FromSeconds(5);

    private readonly long _startedAt = ChangeKey.TimeOf(storage.Time.GetUtcNow());
    private readonly ChangeExpiry _expiry = new(store, budget.Retention, storage.Time);
    private readonly ChangeLogLosses _losses = new(storage.Time);

    /// <summary>
    /// For each source, the time after the last change that this server could not record; 0 once the store has it.
    /// </summary>
    private readonly long[] _missingUntil = [0, 0];

    private readonly bool[] _hasHorizon = [false, false];

    private volatile TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile UncompactedChanges? _uncompacted;
    private long _reservedBytes;
    private long? _observedAt;
    private (HistoryTrouble? Trouble, long At)? _reported;

    public ChangeLedger Ledger { get; } = new();

    public ChangeLogBudget Budget => budget;

    /// <summary>Asks an external store how full it is; null if it cannot be asked.</summary>
    public Func<Task<StoreReport>>? DescribeStore { get; init; }

    private bool IsStopped => budget.Bytes < budget.BytesMax && budget.Bytes <= Ledger.Bytes;

    /// <summary>Deletes the whole change log, as when it was turned off.</summary>
    public static async Task ClearAsync(
        IKeyValueStore store, ObjectHistoryOptions options, TimeProvider time, CancellationToken cancellation)
    {
        while (await ChangeDeletion.DeleteAllAsync(store, cancellation) is { IsOK: false } failed)
        {
            cancellation.ThrowIfCancellationRequested();
            options.Report?.Invoke(TroubleOf(failed));
            await Task.Delay(RetryDelays.AfterLastingFailure, time, cancellation);
        }

        options.Report?.Invoke(null);
    }

    /// <summary>
    /// Takes room for a record until <see cref="Release"/>, by when the ledger counts it or soon will.
    /// </summary>
    public bool TryReserve(ChangeSource source, long bytes, bool mayUseLast)
    {
        long limit = budget.Bytes;
        long used = Ledger.Bytes + (_uncompacted?.Bytes ?? 0) + Interlocked.Add(ref _reservedBytes, bytes);
        double share = budget.IsExternal && source == ChangeSource.Controllers ? ControllersMark : 1;
        bool fits = used <= limit * share * (mayUseLast ? 1 : StatesMark);
        if (!fits)
        {
            Release(bytes);
            _losses.NoteUnrecorded();
        }

        if (used > limit * HighMark)
        {
            _woken.TrySetResult();
        }

        return fits;
    }

    public void Release(long bytes) => Interlocked.Add(ref _reservedBytes, -bytes);

    public void NoteMissing(ChangeKey change)
    {
        Volatile.Write(ref _missingUntil[(int)change.Source], change.Time + 1);
        _losses.NoteUnrecorded();
        _woken.TrySetResult();
    }

    /// <summary>The time from which no change of a source is missing.</summary>
    public async ValueTask<ApiResult<DateTimeOffset>> ReadHorizonAsync(
        ChangeSource source, CancellationToken cancellation)
    {
        // This comes first, because it is reset once the store has it.
        long missingUntil = Volatile.Read(ref _missingUntil[(int)source]);
        ApiResult<KeyResult> read = await storage.ReadAsync(ChangeKey.HorizonOf(source), cancellation);
        long stored = read.Value?.Stored is { } value ? ChangeLogHorizon.TimeIn(value) : _startedAt;
        return read.IsOK ? ChangeKey.ToDate(Math.Max(stored, missingUntil)) : read.Error;
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        _uncompacted ??= budget.IsExternal ? new UncompactedChanges(store, Ledger) : null;
        TimeSpan interval = _expiry.Step < Interval ? _expiry.Step : Interval;
        int failures = 0;
        while (true)
        {
            _woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            RpcStatus status = await StepAsync(cancellation);
            if (!status.IsOK)
            {
                cancellation.ThrowIfCancellationRequested();
                logger.HistoryNotTrimmed(status.ToString());
            }

            failures = status.IsOK ? 0 : failures + 1;
            Report(failures > FailuresMax ? TroubleOf(status) : FindTrouble());
            TimeSpan pause = IsStopped && StoppedInterval < interval ? StoppedInterval : interval;

            // The pause lets the watch cache report the deletions, and makes a flood of writes share the next step.
            await Task.Delay(
                status.IsOK ? RetryDelays.UntilReady : RetryDelays.AfterLastingFailure, storage.Time, cancellation);
            await using ITimer timer = storage.Time.CreateTimer(
                _ => _woken.TrySetResult(), null, status.IsOK ? pause : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            await _woken.Task.WaitAsync(cancellation);
        }
    }

    private static HistoryTrouble TroubleOf(RpcStatus failure) => failure == EtcdErrors.NoSpace
        ? new("the history records no changes, because the store is full", MakeRoom)
        : new(
            $"old changes cannot be deleted from the history: {failure}",
            "check the store: the deletion is repeated until it succeeds");

    /// <summary>A report is repeated now and then, since a full disk may have kept it from being noted.</summary>
    private void Report(HistoryTrouble? trouble)
    {
        if (_reported is not { } last || last.Trouble != trouble || storage.Time.GetElapsedTime(last.At) >= Interval)
        {
            _reported = (trouble, storage.Time.GetTimestamp());
            budget.Options.Report?.Invoke(trouble);
        }
    }

    private HistoryTrouble? FindTrouble()
    {
        if (IsStopped)
        {
            return new("the history records no changes, because the store or its disk is nearly full", MakeRoom);
        }

        if (_losses.Describe() is not { } lost)
        {
            return null;
        }

        string size = ChangeLogBudget.InMebibytes(budget.BytesMax);
        return new(
            $"the history lacked room within the last hour: {lost}",
            budget.Bytes < budget.BytesMax
                ? MakeRoom
                : "this warning clears by itself. If it recurs while the store and its disk have room, raise "
                    + $"--history-size from {size}, to an eighth of the store's quota at most");
    }

    private async Task<RpcStatus> StepAsync(CancellationToken cancellation)
    {
        if (DescribeStore is not null && (_observedAt is not { } at || storage.Time.GetElapsedTime(at) >= Interval))
        {
            _observedAt = storage.Time.GetTimestamp();
            budget.Observe(await DescribeStore().WaitAsync(cancellation));
        }

        // A full etcd takes no puts, and deleting is what helps it.
        RpcStatus status = RpcStatus.OK;
        bool GoesOn(RpcStatus next)
        {
            if (!next.IsOK)
            {
                status = next;
            }

            return next.IsOK || next == EtcdErrors.NoSpace;
        }

        bool isDone = GoesOn(await LedgerCount.RunAsync(store, Ledger, cancellation))
            && GoesOn(await _expiry.AdvanceAsync(cancellation))
            && GoesOn(await TrimAsync(ChangeSource.People, cancellation))
            && GoesOn(await TrimAsync(ChangeSource.Controllers, cancellation));
        if (isDone && _uncompacted is { } uncompacted)
        {
            GoesOn(await uncompacted.UpdateAsync(cancellation));
        }

        return status;
    }

    /// <summary>The horizon rises first, so that no reader takes a half-deleted stretch for complete.</summary>
    private async Task<RpcStatus> TrimAsync(ChangeSource source, CancellationToken cancellation)
    {
        OldChanges? old = Ledger.FindOldest(source, _expiry.Expired, (long)(budget.BytesKept(Ledger.Bytes) * LowMark));
        RpcStatus status = await RaiseHorizonAsync(source, old?.End ?? 0, cancellation);
        if (old is null || (!status.IsOK && status != EtcdErrors.NoSpace))
        {
            return status;
        }

        if (source == ChangeSource.People && old.Last > _expiry.Expired)
        {
            _losses.NoteShortened();
        }

        return await ChangeDeletion.DeleteAsync(store, source, old, cancellation) is { IsOK: false } failed
            ? failed
            : status;
    }

    private async Task<RpcStatus> RaiseHorizonAsync(ChangeSource source, long time, CancellationToken cancellation)
    {
        long missingUntil = Volatile.Read(ref _missingUntil[(int)source]);
        long horizon = Math.Max(time, missingUntil);
        if (horizon == 0 && _hasHorizon[(int)source])
        {
            return RpcStatus.OK;
        }

        RpcStatus status =
            await new ChangeLogHorizon(store, source, storage.Time).RaiseAsync(horizon, _startedAt, cancellation);
        if (status.IsOK)
        {
            _hasHorizon[(int)source] = true;
            Interlocked.CompareExchange(ref _missingUntil[(int)source], 0, missingUntil);
        }

        return status;
    }
}
