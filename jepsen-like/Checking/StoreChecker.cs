using System.Diagnostics;
using Keelson.Chaos.Clients;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Checking;

/// <summary>Checks that all responses and events are linearizable, with the same checks as the simulation.</summary>
internal sealed class StoreChecker(
    IReadOnlyList<Call> clientCalls, ChangeObserver observer, IEnumerable<WatchLog> watches)
{
    private readonly IReadOnlyList<Call> _calls = [.. clientCalls, .. observer.Expiries];

    /// <summary>Describes the first contradiction; null if there is none.</summary>
    public string? Check()
    {
        foreach (Call call in clientCalls.Where(static call => call.Outcome == CallOutcome.Unknown))
        {
            call.PlacedRevision = ValuesOf(call.Request).Max(observer.RevisionOf);
        }

        return RevisionOrder.Check(_calls) ?? CheckWatches();
    }

    /// <summary>
    /// A lease must live for at least its TTL, counted from when its last acknowledged renewal was sent.
    /// </summary>
    public string? CheckLease(HeldLease lease)
    {
        TimeSpan lived = Stopwatch.GetElapsedTime(lease.RenewedAt, observer.ExpiryOf(lease.Key) ?? long.MaxValue);
        return lived >= lease.TimeToLive ? null : $"{lease.Key} expired {lived} after a renewal for {lease.TimeToLive}";
    }

    private string? CheckWatches()
    {
        EtcdModel truth = Replay();
        List<WatchEvent> all = WatchChecks.AllEvents(truth);
        return watches.Select(log => WatchChecks.Check(log, truth, all))
            .FirstOrDefault(static fault => fault is not null);
    }

    /// <summary>Replays the changes in revision order, which has already been checked.</summary>
    private EtcdModel Replay()
    {
        var model = new EtcdModel();
        foreach (Call call in _calls.Where(RevisionOrder.IsKnownChange).OrderBy(static call => call.Revision))
        {
            RevisionOrder.EnsureLeases(model, call.Request);
            model.Apply(call.Request);
        }

        // An unanswered compaction may have taken effect, so events may lack their previous values.
        long compacted = clientCalls.Where(static call => call.Succeeded || call.Outcome == CallOutcome.Unknown)
            .Select(static call => call.Request).OfType<Operation.Compact>()
            .Select(static compact => compact.Revision).DefaultIfEmpty(0).Max();
        if (compacted > 0)
        {
            model.Apply(new Operation.Compact(compacted));
        }

        return model;
    }

    private static IEnumerable<string> ValuesOf(Operation request) => request switch
    {
        Operation.Put put => [put.Value],
        Operation.Txn txn => txn.Success.SelectMany(ValuesOf),
        _ => [""],
    };
}
