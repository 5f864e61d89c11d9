using Keelson.Chaos.Clients;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Checking;

/// <summary>
/// Counts which options a store has served. A call that fails contradicts nothing, so a store that failed every call
/// with some option would otherwise hold all guarantees.
/// </summary>
internal static class CallKinds
{
    private const int NearRevisions = Roamer.RevisionsBack;
    private const int FarRevisions = Roamer.RevisionsInResponse;

    public static void Count(Findings findings, LastingRefusals lasting, IReadOnlyList<Call> calls)
    {
        long[] writes =
            [.. from call in calls where call.Succeeded && RevisionOrder.IsKnownChange(call) select call.EndedAt];
        Array.Sort(writes);
        int PlaceOf(long time) => Array.BinarySearch(writes, time);

        // An error that the model knows is judged as a result.
        foreach (Call call in calls.Where(static call => call.Succeeded || call.Result is null))
        {
            bool hasTimedOut = !call.Succeeded && call.EndedAt - call.Invoked > Recorder.Timeout.Ticks / 2;
            // A busy machine explains a timeout, unless the store has served a write in the middle of it.
            long margin = (call.EndedAt - call.Invoked) / 4;
            bool isExcused = hasTimedOut && PlaceOf(call.Invoked + margin) == PlaceOf(call.EndedAt - margin);
            Guarantee guarantee = call.Request switch
            {
                Operation.Txn => Guarantee.Transactions,
                Operation.LeaseTimeToLive => Guarantee.Leases,
                _ => Guarantee.Linearizable,
            };
            foreach (string option in KindsOf(call.Request).Distinct())
            {
                string kind = call.Request is Operation.Txn ? $"transactions with {option}" : option;
                findings.CountKind(guarantee, kind, call.Succeeded);
                if (!isExcused)
                {
                    lasting.Add(guarantee, kind, new TimeSpan(call.Invoked), call.Succeeded);
                }
            }
        }
    }

    public static void Count(Findings findings, LastingRefusals lasting, WatchHistory history)
    {
        foreach (RecordedWatch watch in history.Watches.Where(WasServed))
        {
            // The store may have passed the start meanwhile, and then has not served a future revision.
            Count(watch, Math.Max(watch.Floor, watch.Log.Items[0].HeaderRevision), isServed: true);
        }

        foreach (RecordedWatch watch in history.Failed)
        {
            Count(watch, watch.Floor, isServed: false);
        }

        void Count(RecordedWatch watch, long present, bool isServed)
        {
            lasting.Add(Guarantee.WatchCompleteness, "watches", watch.Began, isServed);
            foreach (string kind in KindsOf(watch, present))
            {
                findings.CountKind(Guarantee.WatchCompleteness, $"watches {kind}", isServed);
            }
        }
    }

    private static bool WasServed(RecordedWatch watch) => watch.Reached > 0 || (watch.HasEnded && !watch.IsRefused);

    private static IEnumerable<string> KindsOf(RecordedWatch watch, long present) => Those(
        (watch.Log.NoPut, "without puts"),
        (watch.Log.NoDelete, "without deletions"),
        (!watch.Log.PreviousKeyValue, "without previous values"),
        (watch.Log.Key.StartsWith(LeaseHolder.KeyPrefix, StringComparison.Ordinal), "of leased keys"),
        (!watch.IsFromNow && watch.Floor > 0 && watch.Log.Start > present + 1, "from the future"),
        (!watch.IsFromNow && watch.Log.Start < watch.Floor - NearRevisions, $"over {NearRevisions} revisions back"),
        (!watch.IsFromNow && watch.Log.Start < watch.Floor - FarRevisions, $"over {FarRevisions} revisions back"));

    private static IEnumerable<string> KindsOf(Operation request) => request switch
    {
        Operation.Put put => Those(
            (put.Lease != 0, "puts on a lease"),
            (put.PreviousKeyValue, "puts that return the previous value"),
            (put.IgnoreValue, "puts that keep the value"),
            (put.IgnoreLease, "puts that keep the lease"),
            (put is { IgnoreValue: false, Value.Length: 0 }, "puts of an empty value")),
        Operation.DeleteRange deletion => Those(
            (deletion.RangeEnd.Length == 0, "deletions of a key"),
            (deletion.RangeEnd.Length > 0, "deletions of a range"),
            (deletion.PreviousKeyValues, "deletions that return the previous values")),
        Operation.Range read => Those(
            (read.Serializable, "serializable reads"),
            (read.Revision > 0, "reads of the past"),
            (read.Limit > 0, "lists with a limit"),
            (read.KeysOnly, "lists of keys"),
            (read.CountOnly, "counts"),
            (read.Order != RangeOrder.None, $"lists in the order of {read.Target}"),
            (read.ModRevisionMin > 0 || read.ModRevisionMax > 0, "lists filtered by the last change"),
            (read.CreateRevisionMin > 0 || read.CreateRevisionMax > 0, "lists filtered by the creation")),
        Operation.Txn txn => Those(
            (txn.Compares.Count > 0, "conditions"),
            (txn.Compares.Count > 2, "many conditions"),
            (txn.Compares.Any(static each => each.RangeEnd.Length > 0), "conditions on a range"))
            .Concat(txn.Success.Concat(txn.Failure).SelectMany(static inner =>
                KindsOf(inner).Select(kind => inner is Operation.Txn ? $"nested {kind}" : kind))),
        Operation.LeaseTimeToLive => ["inquiries about a lease"],
        _ => [],
    };

    private static IEnumerable<string> Those(params (bool Applies, string Kind)[] kinds) =>
        kinds.Where(static each => each.Applies).Select(static each => each.Kind);
}
