using System.Runtime.InteropServices;
using Keelson.Simulation.Model;

namespace Keelson.Simulation.Checking;

/// <summary>
/// Checks each guarantee of etcd's watch API (docs of etcd 3.6, "Watch API guarantees") against the model of all
/// writes. Each check returns a description of a violation, or null.
/// </summary>
internal static class WatchChecks
{
    /// <summary>Runs all checks.</summary>
    /// <param name="truth">The model after all writes.</param>
    /// <param name="all">The result of <see cref="AllEvents"/>.</param>
    public static string? Check(WatchLog log, EtcdModel truth, IReadOnlyList<WatchEvent> all)
    {
        string? error = CreatedFirst(log) ?? Ordered(log) ?? Unique(log, all) ?? Atomic(log) ?? Filtered(log)
            ?? Bookmarkable(log) ?? Resumable(log, all) ?? Reliable(log, all) ?? PreviousValue(log, truth, all)
            ?? Terminal(log);
        return error is null ? null : $"{log}: {error}\n{string.Join('\n', log.Items)}";
    }

    public static string? CreatedFirst(WatchLog log)
    {
        bool isFirst = log.Items.Count == 0 || log.Items[0] is WatchItem.Created;
        return isFirst && log.Items.OfType<WatchItem.Created>().Count() <= 1 ? null : "not created first, and once";
    }

    public static string? Ordered(WatchLog log)
    {
        long last = 0;
        foreach (WatchEvent change in log.Changes)
        {
            if (change.KeyValue.ModRevision < last)
            {
                return $"{change} comes after revision {last}";
            }

            last = change.KeyValue.ModRevision;
        }

        return null;
    }

    /// <summary>
    /// A transaction can change a key twice, because a deletion of an open-ended range is not checked against puts.
    /// </summary>
    public static string? Unique(WatchLog log, IReadOnlyList<WatchEvent> all)
    {
        Dictionary<(long, string), int> came = [];
        foreach (WatchEvent change in log.Changes)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(came, PositionOf(change), out _)++;
        }

        // Duplicates are rare, so only they are looked up in the model.
        return came
            .Where(each => each.Value > 1 && each.Value > all.Count(change => PositionOf(change) == each.Key))
            .Select(each => $"{each.Key} comes {each.Value} times").FirstOrDefault();
    }

    /// <summary>All events of a revision are in one response, or in consecutive fragments.</summary>
    public static string? Atomic(WatchLog log)
    {
        WatchItem.Events? before = null;
        foreach (WatchItem.Events batch in log.Batches)
        {
            bool isSplit = before is not null
                && before.Changes[^1].KeyValue.ModRevision == batch.Changes[0].KeyValue.ModRevision;
            if (isSplit != (before?.IsFragment ?? false))
            {
                return $"{before} and {batch} {(isSplit ? "split a revision" : "are no fragments of one")}";
            }

            if (batch.IsFragment && !log.Fragment)
            {
                return $"{batch} is a fragment that nobody asked for";
            }

            before = batch;
        }

        return (before?.IsFragment ?? false) && !log.IsCut ? "the last fragment is missing" : null;
    }

    public static string? Filtered(WatchLog log) => log.Changes.Where(change => !log.Wants(change))
        .Select(change => $"{change} was not wanted").FirstOrDefault();

    /// <summary>
    /// After a progress notification no event at or below its revision follows; the revisions of headers never
    /// decrease.
    /// </summary>
    public static string? Bookmarkable(WatchLog log)
    {
        long header = 0;
        long bookmark = 0;
        foreach (WatchItem item in log.Items)
        {
            // In etcd's response for a compacted watch, the header has no revision.
            if (item.HeaderRevision < header && item is not WatchItem.Compacted { HeaderRevision: 0 })
            {
                return $"{item}: the header's revision falls below {header}";
            }

            if (item is WatchItem.Events { Changes: var changes } && changes[0].KeyValue.ModRevision <= bookmark)
            {
                return $"{item} comes behind the progress at {bookmark}";
            }

            if (item is WatchItem.Progress && item.HeaderRevision < log.Start - 1)
            {
                return $"{item} before the start is reached";
            }

            header = item.HeaderRevision;
            if (item is WatchItem.Progress)
            {
                bookmark = header;
            }
        }

        return null;
    }

    /// <summary>The first event is the first match at or after the start revision.</summary>
    public static string? Resumable(WatchLog log, IReadOnlyList<WatchEvent> all)
    {
        WatchEvent? first = log.Changes.FirstOrDefault();
        WatchEvent? owed = Owed(log, all).FirstOrDefault();
        return first is null || Same(first, owed) ? null : $"begins with {first} instead of {owed}";
    }

    /// <summary>
    /// All matching events arrived, up to now or until the watch was interrupted, cancelled or compacted.
    /// </summary>
    public static string? Reliable(WatchLog log, IReadOnlyList<WatchEvent> all)
    {
        List<WatchEvent> came = [.. log.Changes];
        List<WatchEvent> owed = [.. Owed(log, all).Take(came.Count + 1)];
        int wrong = Enumerable.Range(0, came.Count).FirstOrDefault(
            index => index >= owed.Count || !Same(came[index], owed[index]), -1);
        if (wrong >= 0)
        {
            return $"{came[wrong]} instead of {owed.ElementAtOrDefault(wrong)}";
        }

        bool isWhole = !log.IsCut && !log.Items.Exists(item => item is WatchItem.Compacted or WatchItem.Canceled);
        if (isWhole && came.Count < owed.Count)
        {
            return $"{owed[came.Count]} is missing";
        }

        // Events that a progress notification covered must have arrived before it.
        return log.Items.OfType<WatchItem.Progress>().Any(
                item => came.Count < owed.Count && owed[came.Count].KeyValue.ModRevision <= item.HeaderRevision)
            ? $"{owed[came.Count]} is missing behind a progress"
            : NeedlesslyCompacted(log, came);
    }

    /// <summary>A compacted previous value may be missing, but must not be wrong.</summary>
    public static string? PreviousValue(WatchLog log, EtcdModel truth, IReadOnlyList<WatchEvent> all)
    {
        foreach ((WatchEvent change, WatchEvent owed) in log.Changes.Zip(Owed(log, all)))
        {
            KeyValue? right = log.PreviousKeyValue ? owed.Previous : null;
            bool mayBeAbsent = change.KeyValue.ModRevision - 1 < truth.CompactRevision;
            if (change.Previous != right && !(change.Previous is null && mayBeAbsent))
            {
                return $"{change} should have had {right} before";
            }
        }

        return null;
    }

    public static string? Terminal(WatchLog log)
    {
        int end = log.Items.FindIndex(item => item is WatchItem.Compacted or WatchItem.Canceled);
        return end < 0 || end == log.Items.Count - 1 ? null : "something comes behind the end";
    }

    /// <summary>All events, with the previous value of each key even if it is compacted by now.</summary>
    public static List<WatchEvent> AllEvents(EtcdModel truth)
    {
        var newest = new Dictionary<string, KeyValue?>(StringComparer.Ordinal);
        List<WatchEvent> events = [];
        foreach (IGrouping<long, Change> revision in truth.Changes.GroupBy(change => change.Revision))
        {
            foreach (Change change in revision)
            {
                bool isCreation = !change.Deleted && change.KeyValue.CreateRevision == change.Revision;
                KeyValue? previous = isCreation ? null : newest.GetValueOrDefault(change.KeyValue.Key);
                events.Add(new WatchEvent(change.Deleted, change.KeyValue, previous));
            }

            foreach (Change change in revision)
            {
                newest[change.KeyValue.Key] = change.Deleted ? null : change.KeyValue;
            }
        }

        return events;
    }

    /// <summary>
    /// The events that a watch wants. A long run has many short watches, so this bisects for the start revision.
    /// </summary>
    internal static IEnumerable<WatchEvent> Owed(WatchLog log, IReadOnlyList<WatchEvent> all)
    {
        int first = 0;
        for (int end = all.Count; first < end;)
        {
            int middle = (first + end) / 2;
            if (all[middle].KeyValue.ModRevision < log.Start)
            {
                first = middle + 1;
            }
            else
            {
                end = middle;
            }
        }

        return Enumerable.Range(first, all.Count - first).Select(index => all[index]).Where(log.Wants);
    }

    internal static string? NeedlesslyCompacted(WatchLog log, List<WatchEvent> came)
    {
        long next = came.Count == 0 ? log.Start : came[^1].KeyValue.ModRevision + 1;
        return log.Items.OfType<WatchItem.Compacted>().Any(item => next >= item.CompactRevision)
            ? $"ended as compacted although {next} was next"
            : null;
    }

    private static (long Revision, string Key) PositionOf(WatchEvent change) =>
        (change.KeyValue.ModRevision, change.KeyValue.Key);

    private static bool Same(WatchEvent came, WatchEvent? owed) =>
        owed is not null && came.Deleted == owed.Deleted && came.KeyValue == owed.KeyValue;
}
