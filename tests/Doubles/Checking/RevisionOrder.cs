using Keelson.Simulation.Model;

namespace Keelson.Simulation.Checking;

/// <summary>
/// Decides exactly, in the time of a sort, whether a history is linearizable. No search is needed, because every
/// response has a revision, which gives its place in the order. The calls are replayed in that order, and the order is
/// compared with real time. For example, a read that returns revision 5 must not begin after another call has returned
/// revision 6.
/// </summary>
/// <remarks>
/// For calls without a response it needs the log (<see cref="Call.PlacedRevision"/>); those that are not in the log did
/// not happen. Each revision is created by exactly one write, and no revision is missing. Serializable reads may return
/// an old state, but not a future one. Deletions by expired leases are calls of the client <see cref="Store"/>.
/// </remarks>
internal static class RevisionOrder
{
    /// <summary>The client for changes that the store makes by itself.</summary>
    public const int Store = -1;

    private const long LongTtlSeconds = 1_000_000_000;

    /// <summary>Describes a violation; null if the history is linearizable.</summary>
    public static string? Check(IReadOnlyList<Call> calls)
    {
        List<Call> placed = [.. calls.Where(call => call.Revision > 0)];
        if (calls.FirstOrDefault(call => call.Succeeded && call.Revision < 1) is { } nowhere)
        {
            return $"{nowhere}\nhas no revision";
        }

        return FindStale(placed) is var (stale, newer)
            ? $"{stale}\nis older than what was finished before it began:\n{newer}"
            : Replay(placed) ?? CompactionOrder.Check(calls);
    }

    /// <summary>
    /// A call must see all calls that ended before it began, and a write must have a higher revision than them. It
    /// follows that nothing is seen before its write began.
    /// </summary>
    internal static (Call Stale, Call? Newer)? FindStale(List<Call> placed)
    {
        List<Call> ends = [.. placed.Where(call => call.Returned != Call.Never).OrderBy(call => call.Returned)];
        Call? newest = null;
        int ended = 0;
        foreach (Call call in placed.OrderBy(call => call.Invoked))
        {
            for (; ended < ends.Count && ends[ended].Returned < call.Invoked; ended++)
            {
                if (newest is null || ends[ended].Revision > newest.Revision)
                {
                    newest = ends[ended];
                }
            }

            bool mayBeOld = call.Request is Operation.Range { Serializable: true };
            long least = (newest?.Revision ?? 0) + (IsKnownChange(call) ? 1 : 0);
            if (call.Revision < least && (!mayBeOld || IsKnownChange(call)))
            {
                return (call, newest);
            }
        }

        return null;
    }

    private static string? Replay(List<Call> placed)
    {
        var model = new EtcdModel();
        // The call that created a revision is determined from the state before it, so revisions are processed in order.
        foreach (Call call in placed.GroupBy(call => call.Revision).OrderBy(revision => revision.Key)
            .SelectMany(revision => revision.OrderBy(call => Rank(model, call)).ThenBy(call => call.Number)))
        {
            if (IsCheckedElsewhere(call.Request))
            {
                if (model.Revision != call.Revision)
                {
                    return $"{call}\nclaims a revision that nobody made; the newest by then is {model.Revision}";
                }

                continue;
            }

            EnsureLeases(model, call.Request);
            OperationResult expected = model.Apply(call.Request);
            bool isAnswered = call.Outcome == CallOutcome.Answered;
            if (expected.Revision != call.Revision || (isAnswered && !expected.Equals(call.Result)))
            {
                return $"{call}\nshould be, behind revision {model.Revision} and all before it:\n{expected}";
            }
        }

        return null;
    }

    /// <summary>Other checks cover compactions, leases and alarms.</summary>
    private static bool IsCheckedElsewhere(Operation request) =>
        request is Operation.Compact or Operation.LeaseKeepAlive or Operation.LeaseGrant
            or Operation.LeaseTimeToLive or Operation.LeaseLeases or Operation.Alarm;

    /// <summary>
    /// At one revision, the call that created it comes before those that saw it. A revocation created it if the lease
    /// had keys and no other call did, which could have deleted them.
    /// </summary>
    private static int Rank(EtcdModel model, Call call) => IsKnownChange(call) ? 0
        : call.Request is Operation.LeaseRevoke revoke && HasKeys(model, revoke.Id) ? 1
        : 2;

    private static bool HasKeys(EtcdModel model, long lease) =>
        model.Apply(new Operation.LeaseTimeToLive(lease, Keys: true)).Keys.Count > 0;

    internal static bool IsKnownChange(Call call) =>
        call.Succeeded ? Changed(call.Request, call.Result!) : call.PlacedRevision > 0;

    private static bool Changed(Operation request, OperationResult result) => request switch
    {
        Operation.Put => true,
        Operation.DeleteRange => result.Deleted > 0,
        Operation.Txn txn => (result.Succeeded ? txn.Success : txn.Failure)
            .Zip(result.Responses).Any(each => Changed(each.First, each.Second)),
        _ => false,
    };

    /// <summary>Leases are checked elsewhere; here every lease that a request names exists.</summary>
    internal static void EnsureLeases(EtcdModel model, Operation request)
    {
        switch (request)
        {
            case Operation.Put { Lease: not 0 } put when !model.LeaseIds.Contains(put.Lease):
                model.Apply(new Operation.LeaseGrant(put.Lease, LongTtlSeconds));
                break;
            case Operation.LeaseRevoke revoke when !model.LeaseIds.Contains(revoke.Id):
                model.Apply(new Operation.LeaseGrant(revoke.Id, LongTtlSeconds));
                break;
            case Operation.Txn txn:
                foreach (Operation inner in txn.Success.Concat(txn.Failure))
                {
                    EnsureLeases(model, inner);
                }

                break;
        }
    }
}
