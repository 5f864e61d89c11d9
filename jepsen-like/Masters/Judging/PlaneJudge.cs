using Keelson.Chaos.Masters.History;
using Keelson.Client;

namespace Keelson.Chaos.Masters.Judging;

/// <summary>Decides whether a control plane has kept each <see cref="Promise"/>.</summary>
internal static class PlaneJudge
{
    /// <summary>One error often spoils all that follows it.</summary>
    public const int PerPromiseMax = 10;

    /// <summary>The first violations of each promise, in the order of their times.</summary>
    public static IReadOnlyList<BrokenPromise> Decide(RunHistory history)
    {
        var order = new ChangeOrder(history);
        IEnumerable<BrokenPromise> all = order.Broken
            .Concat(new RealTimeOrder(order).Check(history.Calls))
            .Concat(history.Watches.Select(watch => CheckWatch(watch, order)).OfType<BrokenPromise>())
            .Concat(history.Inventories.SelectMany(list => CheckInventory(list, history.Deposits)))
            .Concat(history.Containers.GroupBy(static span => span.Pod).SelectMany(CheckOrdinal))
            .Concat(history.Unsettled.Count == 0 ? []
                : [new(Promise.Converges, history.Ended, "the cluster did not recover", history.Unsettled)]);
        return
        [
            .. all.GroupBy(static one => one.Promise)
                .SelectMany(static group => group.OrderBy(static one => one.At).Take(PerPromiseMax))
                .OrderBy(static one => one.At),
        ];
    }

    /// <summary>A watch is resumed from the last version that it told, so nothing can hide between two.</summary>
    private static BrokenPromise? CheckWatch(WatchSession watch, ChangeOrder order)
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
                return new BrokenPromise(
                    Promise.WatchesExact,
                    (due is null ? null : order.CauseOf(due.Version)?.Began) ?? watch.Began,
                    fault,
                    [$"{watch}", $"it had reached version {reached}, and brought: {next}", $"expected: {expected}"]);
            }

            reached = next.Version;
        }

        return null;
    }

    private static IEnumerable<BrokenPromise> CheckInventory(ObjectCall list, IEnumerable<ObjectCall> deposits)
    {
        HashSet<SeenObject> found = [.. list.Objects];
        return deposits.Where(call => call.Outcome == ObjectOutcome.Done && !found.Contains(call.Objects[0]))
            .Select(call => new BrokenPromise(
                Promise.NothingLost,
                call.Ended,
                $"{list.Master} has lost {call.Name}",
                [$"{call}", $"it is not among the {found.Count} objects of the last list, at version {list.Version}"]));
    }

    private static IEnumerable<BrokenPromise> CheckOrdinal(IEnumerable<ContainerSpan> spans)
    {
        ContainerSpan? longest = null;
        foreach (ContainerSpan span in spans.OrderBy(static span => span.From))
        {
            if (span.From < longest?.To)
            {
                yield return new BrokenPromise(
                    Promise.OnePerOrdinal, span.From, $"{span.Pod} ran twice at once", [$"{longest}", $"{span}"]);
            }

            longest = longest?.To > span.To ? longest : span;
        }
    }
}
