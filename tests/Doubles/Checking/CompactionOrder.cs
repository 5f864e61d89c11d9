using Keelson.Simulation.Model;

namespace Keelson.Simulation.Checking;

/// <summary>
/// Checks that the compact revision never decreased, was never ahead of the requests for it, and that no revision that
/// a client had seen was reported as a future one.
/// </summary>
internal static class CompactionOrder
{
    /// <summary>Below zero, because a compaction at revision 0 is possible.</summary>
    private const long Nothing = -1;

    /// <summary>Describes a contradiction; null if there is none.</summary>
    /// <param name="isShared">Whether others may have compacted too.</param>
    public static string? Check(IReadOnlyList<Call> calls, bool isShared = false) =>
        CheckRealTime(calls) ?? CheckRevisionOrder(calls) ?? (isShared ? null : CheckCeiling(calls))
        ?? CheckOnce(calls);

    /// <summary>A proven revision or compact revision must be visible to all calls that begin later.</summary>
    private static string? CheckRealTime(IReadOnlyList<Call> calls)
    {
        List<Call> ends = [.. calls.Where(call => call.Returned != Call.Never).OrderBy(call => call.Returned)];
        long compacted = Nothing;
        long seen = 0;
        int ended = 0;
        foreach (Call call in calls.Where(call => call.Outcome == CallOutcome.Answered).OrderBy(call => call.Invoked))
        {
            for (; ended < ends.Count && ends[ended].Returned < call.Invoked; ended++)
            {
                compacted = Math.Max(compacted, ProvenCompact(ends[ended]));
                seen = Math.Max(Math.Max(seen, compacted), ends[ended].Revision);
            }

            bool isFuture = call.Result!.Error == EtcdError.FutureRevision;
            if (!MayBeOld(call) && isFuture && RequestedRevision(call) > 0 && RequestedRevision(call) <= seen)
            {
                return $"{call}\ncalls a revision future although {seen} had been seen";
            }

            // A compacted revision exists, so no later call may report an older present revision.
            if (!MayBeOld(call) && (Contradicts(call, compacted) || (call.Succeeded && call.Revision < compacted)))
            {
                return $"{call}\nalthough {compacted} was known to be compacted";
            }
        }

        return null;
    }

    /// <summary>The same in the order of the responses' revisions.</summary>
    private static string? CheckRevisionOrder(IReadOnlyList<Call> calls)
    {
        List<Call> placed = [.. calls.Where(call => call.Succeeded).OrderBy(call => call.Revision)];
        long compacted = Nothing;
        int passed = 0;
        foreach (Call call in placed)
        {
            for (; placed[passed].Revision < call.Revision; passed++)
            {
                long each = placed[passed].Request is Operation.Compact earlier ? earlier.Revision : Nothing;
                compacted = Math.Max(compacted, each);
            }

            if (Contradicts(call, compacted) || (call.Request is Operation.Compact own && own.Revision > call.Revision))
            {
                return $"{call}\nalthough before its revision {compacted} was compacted";
            }
        }

        return null;
    }

    /// <summary>A call must not report a compaction that cannot have happened yet.</summary>
    private static string? CheckCeiling(IReadOnlyList<Call> calls)
    {
        List<(long From, long Revision)> possible = [.. PossibleCompactions(calls).OrderBy(each => each.From)];
        long highest = Nothing;
        int begun = 0;
        foreach (Call call in calls.Where(call => call.Returned != Call.Never).OrderBy(call => call.Returned))
        {
            for (; begun < possible.Count && possible[begun].From < call.Returned; begun++)
            {
                highest = Math.Max(highest, possible[begun].Revision);
            }

            bool isRefused = call.Result?.Error == EtcdError.Compacted && RequestedRevision(call) > 0;
            if (isRefused && ProvenCompact(call) > highest)
            {
                return $"{call}\nis told of a compaction that had not been asked for";
            }
        }

        return null;
    }

    /// <summary>Of two compactions at one revision the second must be refused.</summary>
    private static string? CheckOnce(IReadOnlyList<Call> calls)
    {
        var seen = new HashSet<long>();
        return calls
            .Where(call => call.Succeeded && call.Request is Operation.Compact compact && !seen.Add(compact.Revision))
            .Select(call => $"{call}\nsucceeds for the second time").FirstOrDefault();
    }

    /// <summary>The earliest times at which compactions can have happened, with their revisions.</summary>
    private static IEnumerable<(long From, long Revision)> PossibleCompactions(IReadOnlyList<Call> calls)
    {
        List<Call> changes = [.. calls.Where(RevisionOrder.IsKnownChange).OrderBy(call => call.Revision)];
        long newest = changes.Count == 0 ? 1 : changes[^1].Revision;
        IEnumerable<Call> compactions = calls
            .Where(call => call.Succeeded || call.Outcome == CallOutcome.Unknown)
            .Where(call => call.Request is Operation.Compact compact && compact.Revision <= newest);
        long born = 0;
        int passed = 0;
        foreach (Call call in compactions.OrderBy(NeededRevision))
        {
            for (; passed < changes.Count && changes[passed].Revision <= NeededRevision(call); passed++)
            {
                born = Math.Max(born, changes[passed].Invoked);
            }

            yield return (Math.Max(call.Invoked, born), RequestedRevision(call));
        }

        static long NeededRevision(Call call) => Math.Max(call.Revision, RequestedRevision(call));
    }

    private static bool Contradicts(Call call, long compacted) => call.Succeeded && call.Request switch
    {
        Operation.Range { Revision: > 0 } range => range.Revision < compacted,
        Operation.Compact compact => compact.Revision <= compacted,
        _ => false,
    };

    private static bool MayBeOld(Call call) => call.Request is Operation.Range { Serializable: true };

    /// <summary>A lower bound of the compact revision after the call.</summary>
    private static long ProvenCompact(Call call) => (call.Request, call.Result) switch
    {
        (Operation.Compact compact, { Error: EtcdError.None or EtcdError.Compacted }) => compact.Revision,
        (Operation.Range { Revision: > 0 } range, { Error: EtcdError.Compacted }) => range.Revision + 1,
        _ => Nothing,
    };

    private static long RequestedRevision(Call call) => call.Request switch
    {
        Operation.Range range => range.Revision,
        Operation.Compact compact => compact.Revision,
        _ => 0,
    };
}
