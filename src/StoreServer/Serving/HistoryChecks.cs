using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Compares the members' revision histories when the options say so: before serving, regularly, and after compactions
/// (etcd 3.6, etcdserver/corrupt.go and server.go: monitorKVHash, monitorCompactHash).
/// </summary>
internal sealed class HistoryChecks(ServedStore store, TimeProvider time, ILogger logger)
{
    private Revision _compared;

    /// <summary>--initial-corrupt-check.</summary>
    /// <exception cref="IOException">
    /// Another member has a different revision history. The message is etcd's.
    /// </exception>
    public async Task CheckStartAsync(CancellationToken stopping)
    {
        if (!store.Options.ChecksHistoryAtStart)
        {
            return;
        }

        string self = store.Identity.Member.ToString();
        logger.CheckingHistory(self);
        IReadOnlyList<HistoryReport> reports = await CompareAfterRepairAsync(stopping);
        bool isAlone = reports[0].Hash is null || reports.Any(other => other.Hash is not null
            && other.Hash != reports[0].Hash && other.CompactRevision == reports[0].CompactRevision);
        if (isAlone)
        {
            throw new IOException($"{self} found data inconsistency with peers");
        }

        logger.HistoryIsSame(self, reports.Count - 1);
    }

    /// <summary>Runs until the node stops.</summary>
    public Task RunAsync(ServerLoops loops) => Task.WhenAll(
        loops.RunAsync(stopping =>
            RepeatAsync(store.Options.CorruptCheckTime, static _ => default(Revision), stopping)),
        loops.RunAsync(stopping => RepeatAsync(
            store.Options.ChecksCompactedHistory ? store.Options.CompactHashCheckTime : TimeSpan.Zero,
            FindCompaction,
            stopping)));

    private async Task<IReadOnlyList<HistoryReport>> CompareAfterRepairAsync(CancellationToken stopping)
    {
        while (true)
        {
            try
            {
                return (await CompareAsync(default, stopping)).Reports;
            }
            catch (StoreException exception) when (exception.Error == StoreError.Stopped)
            {
                await Task.Delay(RetryDelays.AfterFailure, time, stopping);
            }
        }
    }

    /// <summary>The compact revision, if it has not been compared.</summary>
    private Revision? FindCompaction(StoreState state)
    {
        var revision = new Revision(state.CompactRevision);
        bool isNew = revision > _compared;
        _compared = revision;
        return isNew ? revision : null;
    }

    private async Task RepeatAsync(TimeSpan interval, Func<StoreState, Revision?> find, CancellationToken stopping)
    {
        if (interval <= TimeSpan.Zero)
        {
            return;
        }

        using var timer = new PeriodicTimer(TimerPeriod.Of(interval), time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            // The leader alone compares, or all would raise the same alarm.
            if (store.Replica.Status.Role == RaftRole.Leader && find(store.Engine.State) is { } revision)
            {
                await CheckAsync(revision, stopping);
            }
        }
    }

    private async Task CheckAsync(Revision revision, CancellationToken stopping)
    {
        try
        {
            (IReadOnlyList<HistoryReport> reports, int members) = await CompareAsync(revision, stopping);
            foreach (MemberId corrupt in HistoryHashVote.FindCorrupt(reports, members))
            {
                logger.HistoryDiffers(corrupt.ToString(), reports[0].CompactRevision.Value);
                await RaiseAsync(corrupt);
            }

            logger.ComparedHistory(reports.Count - 1);
        }
        catch (StoreException exception)
        {
            // A later compaction may have removed the revision meanwhile.
            logger.CannotCompareHistory(exception.Message);
        }
    }

    private async Task<(IReadOnlyList<HistoryReport> Reports, int Members)> CompareAsync(
        Revision revision, CancellationToken stopping)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        timeout.CancelAfter(TimeSpan.FromMilliseconds(store.Options.RequestTimeoutMilliseconds));
        return await store.Cluster.History.CompareAsync(revision, timeout.Token);
    }

    private async Task RaiseAsync(MemberId corrupt)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Alarm(request, new AlarmRequest(AlarmAction.Activate, corrupt.Value, AlarmKind.Corrupt));
        await store.ProposeAsync(RequestKind.Alarm, request.WrittenMemory, body: null);
    }
}
