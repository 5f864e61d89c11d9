using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Storage;

/// <summary>
/// Compacts the store's revision history: everything older than an interval, and earlier when much was written. Several
/// servers share the work through a counter in the store. The one that increments it compacts; the others see that it
/// has moved, and take over when it stops moving (apiserver, pkg/storage/etcd3/compact.go; kube-apiserver can be among
/// them).
/// </summary>
internal sealed class RevisionCompactor(IKeyValueStore store, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// Younger revision history always stays. A client may list for a minute before it watches from the list's
    /// revision, and a quiet watch may resume from a bookmark that is a minute old.
    /// </summary>
    public static readonly TimeSpan RetentionMin = TimeSpan.FromMinutes(2);

    /// <summary>With the default interval, one check every ten seconds.</summary>
    private const int ChecksPerInterval = 30;

    /// <summary>The shortest period that a timer accepts.</summary>
    private static readonly TimeSpan PeriodMin = TimeSpan.FromMilliseconds(1);

    /// <summary><see cref="BytesMax"/> must hold however long the interval is.</summary>
    private static readonly TimeSpan PeriodMax = TimeSpan.FromSeconds(10);

    private static readonly byte[] Key = "compact_rev_key"u8.ToArray();

    private long _steppedAt = time.GetTimestamp();
    private long _writtenBefore;
    private long _turn;
    private Revision _seen;

    /// <summary>How much revision history to keep; zero keeps everything.</summary>
    public required TimeSpan Interval { get; init; }

    /// <summary>How many bytes of revision history to keep; zero for no limit.</summary>
    public long BytesMax { get; init; }

    /// <summary>Bytes written to the store so far.</summary>
    public required Func<long> Written { get; init; }

    public async Task RunAsync(CancellationToken cancellation)
    {
        if (Interval <= TimeSpan.Zero)
        {
            return;
        }

        long period = Math.Clamp(Interval.Ticks / ChecksPerInterval, PeriodMin.Ticks, PeriodMax.Ticks);
        using var timer = new PeriodicTimer(TimeSpan.FromTicks(period), time);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            await CheckAsync(cancellation);
        }
    }

    /// <summary>Compacts if the last compaction is an interval ago, or if much was written since.</summary>
    public async ValueTask CheckAsync(CancellationToken cancellation)
    {
        long now = time.GetTimestamp();
        long written = Written();
        TimeSpan passed = time.GetElapsedTime(_steppedAt, now);
        // A compaction keeps what was written since the one before. With one after each half of the limit, no more than
        // the limit is kept.
        bool isOverLimit = BytesMax > 0 && written - _writtenBefore >= BytesMax / 2;
        if (passed >= Interval || (isOverLimit && passed >= RetentionMin))
        {
            (_steppedAt, _writtenBefore) = (now, written);
            await StepAsync(cancellation);
        }
    }

    /// <summary>
    /// Increments the counter and, if no other server did so first, compacts up to the revision of the previous step.
    /// </summary>
    public async ValueTask StepAsync(CancellationToken cancellation)
    {
        RpcResult<TxnReply> result = await store.TxnAsync(TakeTurn(), cancellation);
        if (result.Status == EtcdErrors.NoSpace)
        {
            await StepWithoutTurnAsync(cancellation);
            return;
        }

        if (!result.IsOK)
        {
            logger.CompactionFailed(result.Status.ToString());
            return;
        }

        (Revision before, _seen) = (_seen, result.Value.Header.Revision);
        if (!result.Value.Succeeded)
        {
            // It was another server's turn, and that one reports its own failure.
            logger.Recovered(nameof(ApiLogMessages.CompactionFailed));
            _turn = result.Value.Outcomes is [TxnOutcome.Range { Result.Values: [var found] }] ? found.Version : 0;
            return;
        }

        _turn++;
        await CompactAsync(before, cancellation);
    }

    /// <summary>
    /// A full store refuses to write the counter, and only compaction frees space. Then every server compacts, which
    /// does no harm.
    /// </summary>
    private async ValueTask StepWithoutTurnAsync(CancellationToken cancellation)
    {
        RpcResult<RangeReply> read =
            await store.RangeAsync(new RangeCommand(KeyBounds.Single(Key)) { CountOnly = true }, cancellation);
        if (!read.IsOK)
        {
            logger.CompactionFailed(read.Status.ToString());
            return;
        }

        using RangeReply found = read.Value;
        (Revision before, _seen) = (_seen, found.Header.Revision);
        await CompactAsync(before, cancellation);
    }

    private async ValueTask CompactAsync(Revision before, CancellationToken cancellation)
    {
        RpcStatus status = before.Value == 0 ? RpcStatus.OK : await store.CompactAsync(before, cancellation);
        if (status.IsOK || status == EtcdErrors.Compacted)
        {
            logger.Recovered(nameof(ApiLogMessages.CompactionFailed));
        }
        else
        {
            logger.CompactionFailed(status.ToString());
        }
    }

    private TxnCommand TakeTurn() => new()
    {
        Compares =
        [
            new TxnCompare(
                KeyBounds.Single(Key),
                Compare.Types.CompareTarget.Version,
                Compare.Types.CompareResult.Equal,
                _turn),
        ],
        Success = [new TxnOperation.Put(new PutCommand(Key, Encoding.ASCII.GetBytes(_seen.ToString())))],
        Failure = [new TxnOperation.Range(new RangeCommand(KeyBounds.Single(Key)))],
    };
}
