using Keelson.Chaos.Checking;
using Keelson.Client;

namespace Keelson.Chaos.Kubernetes;

/// <summary>Checks a control plane's history against each <see cref="Guarantee"/>.</summary>
internal static class ControlPlaneChecker
{
    public static Findings Judge(RunHistory history)
    {
        var findings = new Findings();
        findings.Calls.AddRange(history.Calls.Select(static call => new CallSpan(
            call.Master, call.Began, call.Ended, call is { MayHaveWritten: true, Outcome: ObjectOutcome.Done },
            call.Error)));
        history = WithoutUnwatchedAnswers(history);
        findings.Anomalies.AddRange(Check(history).Concat(history.StuckWatches));
        int writes = history.Calls.Count(static call => call is { MayHaveWritten: true, Outcome: ObjectOutcome.Done });
        int reads = history.Calls.Count(static call => call is { MayHaveWritten: false, Outcome: ObjectOutcome.Done });
        int conflicts = history.Calls.Count(static call => call.Outcome == ObjectOutcome.Conflict);
        int kept = history.Inserts.Count(call => call.Outcome == ObjectOutcome.Done && history.FinalReads.Count > 0);
        int bookmarks = history.Watches.Sum(
            static watch => watch.Events.Count(static change => change.Type == WatchEventType.Bookmark));
        int events = history.Watches.Sum(static watch => watch.Events.Count) - bookmarks;
        findings.Cover(Guarantee.Linearizable, null, (reads, 50, "reads"), (writes, 50, "writes"));
        findings.Cover(Guarantee.Transactions, null, (writes, 10, "conditions met"), (conflicts, 10, "unmet"));
        findings.Cover(Guarantee.NothingLost, null, (kept, 10, "objects"));
        findings.Cover(Guarantee.WatchOrder, null, (events, 100, "events"));
        findings.Cover(Guarantee.WatchCompleteness, null, (events, 100, "events"));
        findings.Cover(Guarantee.Progress, null, (bookmarks, 4, "bookmarks"));
        return findings;
    }

    /// <summary>All anomalies, in time order.</summary>
    public static IReadOnlyList<Anomaly> Check(RunHistory history)
    {
        var order = new ChangeOrder(history);
        IEnumerable<Anomaly> all = order.Anomalies
            .Concat(new RealTimeOrder(order).Check(history.Calls))
            .Concat(history.Watches.Select(watch => CheckWatch(watch, order)).OfType<Anomaly>())
            .Concat(history.FinalReads.SelectMany(list => CheckFinalRead(list, history.Inserts)))
            .Concat(history.Containers.GroupBy(static span => span.Pod).SelectMany(CheckOrdinal))
            .Concat(history.Unsettled.Count == 0 ? []
                : [new(Guarantee.Converges, history.Ended, "the cluster did not recover", history.Unsettled)]);
        return [.. all.OrderBy(static anomaly => anomaly.At)];
    }

    /// <summary>
    /// Only a watch tells the version of a deletion. So an answer can be judged only if it came before a write began
    /// that the watches have reached.
    /// </summary>
    private static RunHistory WithoutUnwatchedAnswers(RunHistory history)
    {
        if (history.WatchedUpTo is not { } reached)
        {
            return history;
        }

        TimeSpan limit = history.Calls
            .Where(call => call is { MayHaveWritten: true, Objects: [var written] } && written.Version <= reached)
            .Select(static call => call.Began).DefaultIfEmpty().Max();
        IEnumerable<ObjectCall> calls = history.Calls.Select(call => call.Ended < limit
            ? call
            : call with { Outcome = ObjectOutcome.Unknown, Objects = [], Error = "not judged" });
        return history with { Calls = [.. calls] };
    }

    /// <summary>A watch resumes from the last version it delivered, so no gap can hide between two sessions.</summary>
    private static Anomaly? CheckWatch(WatchSession watch, ChangeOrder order)
    {
        long reached = watch.From;
        foreach (ObjectChange next in watch.Events)
        {
            bool isBookmark = next.Type == WatchEventType.Bookmark;
            ObjectChange? due = order.After(reached).FirstOrDefault();
            bool isSkipped = due?.Version < next.Version || (isBookmark && due?.Version == next.Version);
            bool isBehind = next.Version < reached || (next.Version == reached && !isBookmark);
            string? fault =
                isSkipped ? watch.Events.Contains(due) ? "a watch reordered events" : "a watch skipped an event"
                : isBehind ? "a watch repeated what it had passed"
                : null;
            if (fault is not null)
            {
                string expected = due is null ? "nothing" : order.Describe(due);
                return new Anomaly(
                    isBookmark ? Guarantee.Progress
                        : isSkipped && !watch.Events.Contains(due) ? Guarantee.WatchCompleteness : Guarantee.WatchOrder,
                    (due is null ? null : order.CauseOf(due.Version)?.Began) ?? watch.Began,
                    fault,
                    [$"{watch}", $"it had reached version {reached}, and brought: {next}", $"expected: {expected}"]);
            }

            reached = next.Version;
        }

        return null;
    }

    private static IEnumerable<Anomaly> CheckFinalRead(ObjectCall list, IEnumerable<ObjectCall> inserts)
    {
        HashSet<SeenObject> found = [.. list.Objects];
        return inserts.Where(call => call.Outcome == ObjectOutcome.Done && !found.Contains(call.Objects[0]))
            .Select(call => new Anomaly(
                Guarantee.NothingLost,
                call.Ended,
                $"{list.Master} has lost {call.Name}",
                [$"{call}", $"it is not among the {found.Count} objects of the last list, at version {list.Version}"]));
    }

    private static IEnumerable<Anomaly> CheckOrdinal(IEnumerable<ContainerSpan> spans)
    {
        ContainerSpan? longest = null;
        foreach (ContainerSpan span in spans.OrderBy(static span => span.From))
        {
            if (span.From < longest?.To)
            {
                yield return new Anomaly(
                    Guarantee.OnePerOrdinal, span.From, $"{span.Pod} ran twice at once", [$"{longest}", $"{span}"]);
            }

            if (longest is null || longest.To <= span.To)
            {
                longest = span;
            }
        }
    }
}
