using Keelson.Chaos.Clients;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Checking;

/// <summary>Compares each watch with the changes that <see cref="StoreChecker"/> has replayed.</summary>
/// <param name="mayBeCompacted">If so, events may lack their previous values.</param>
internal sealed class WatchChecker(StoreChecker truth, IReadOnlyList<RecordedWatch> watches, bool mayBeCompacted)
{
    private int _events;
    private int _notifications;

    public required ChaosOptions Options { get; init; }

    public required Stretch Stretch { get; init; }

    /// <param name="refusal">Why the server took no watch.</param>
    /// <param name="requests">How often progress was asked for.</param>
    public void Check(Findings findings, string? refusal, int requests)
    {
        // The model lacks the keys of leases, locks and earlier stretches. What one watch says of those, all must.
        IEnumerable<WatchEvent> own = watches.SelectMany(static watch => watch.Log.Changes)
            .Where(change => change.KeyValue.Key.StartsWith(LeaseHolder.KeyPrefix, StringComparison.Ordinal)
                || change.KeyValue.Key.StartsWith(LockTakers.KeyPrefix, StringComparison.Ordinal)
                || Stretch.IsOfEarlier(change.KeyValue.Key))
            .GroupBy(static change => change.KeyValue)
            .Select(static same => same.MinBy(static change => change.Previous is null)!);
        WatchEvent[] all =
            [.. WatchChecks.AllEvents(truth.Model).Concat(own).OrderBy(static change => change.KeyValue.ModRevision)];
        foreach (RecordedWatch watch in watches)
        {
            Anomaly? anomaly = CheckOrder(watch) ?? CheckCompleteness(watch, all) ?? CheckProgress(watch, all)
                ?? CheckHeaders(watch) ?? CheckGaps(watch);
            if (anomaly is not null)
            {
                findings.Anomalies.Add(anomaly.At > watch.Began ? anomaly : anomaly with { At = watch.Began });
            }
        }

        int events = watches.Sum(static watch => watch.Log.Changes.Count());
        bool isIgnored = requests >= 50
            && !watches.Any(static each => each.Log.Items.OfType<WatchItem.Progress>().Any());
        findings.Cover(Guarantee.WatchOrder, refusal, (events, 100, "events"), (watches.Count, 1, "watches"));
        findings.Cover(Guarantee.WatchCompleteness, refusal, (_events, 100, "events"));
        findings.Cover(
            Guarantee.Progress,
            isIgnored ? $"no answer to {requests:N0} requests" : refusal,
            (_notifications, 10, "notifications"));
    }

    private static Anomaly? CheckOrder(RecordedWatch watch)
    {
        HashSet<KeyValue> came = [];
        string? fault = WatchChecks.CreatedFirst(watch.Log) ?? WatchChecks.Ordered(watch.Log) ?? watch.Log.Changes
            .Where(change => !came.Add(change.KeyValue)).Select(static again => $"{again} comes twice")
            .FirstOrDefault();
        return fault is null ? null : Anomaly.Of(Guarantee.WatchOrder, "a watch went back", watch, fault);
    }

    private Anomaly? CheckHeaders(RecordedWatch watch)
    {
        const string Summary = "a watch's header went back";
        if (Options.WatchHeaders == HeaderRule.None)
        {
            return null;
        }

        long sent = 0;
        foreach (WatchItem item in watch.Log.Items.Where(static item => item is WatchItem.Events or WatchItem.Progress))
        {
            sent = (item as WatchItem.Events)?.Changes[^1].KeyValue.ModRevision ?? sent;
            if (item.HeaderRevision < sent)
            {
                Guarantee broken = item is WatchItem.Progress ? Guarantee.Progress : Guarantee.WatchOrder;
                return Anomaly.Of(broken, Summary, watch, $"it claimed revision {item.HeaderRevision} after {sent}");
            }
        }

        return Options.WatchHeaders == HeaderRule.NeverFall && WatchChecks.Bookmarkable(watch.Log) is { } fault
            ? Anomaly.Of(Guarantee.WatchOrder, Summary, watch, fault)
            : null;
    }

    /// <summary>The watch has had all known events, so a revision that it lacks has no known cause.</summary>
    private Anomaly? CheckGaps(RecordedWatch watch)
    {
        if (!Options.IsOnlyWriter || watch.Log.Key.Length > 0)
        {
            return null;
        }

        long next = watch.Log.Start;
        foreach (long revision in watch.Log.Changes.Select(static change => change.KeyValue.ModRevision)
            .TakeWhile(revision => revision <= truth.Horizon))
        {
            if (revision > next)
            {
                return Anomaly.Of(
                    Guarantee.Linearizable,
                    $"no write explains revision {next}",
                    truth.CauseOf(revision),
                    watch,
                    $"it went from revision {next - 1} to {revision}, and nobody else uses this store");
            }

            next = revision + 1;
        }

        return null;
    }

    private Anomaly? CheckCompleteness(RecordedWatch watch, WatchEvent[] all)
    {
        foreach ((WatchEvent came, WatchEvent? owed) in watch.Log.Changes
            .TakeWhile(change => change.KeyValue.ModRevision <= truth.Horizon)
            .Zip(WatchChecks.Owed(watch.Log, all).Append(null)))
        {
            if (came.Deleted != owed?.Deleted || truth.Relevant(came.KeyValue) != truth.Relevant(owed.KeyValue)
                || (truth.Relevant(came.Previous) != truth.Relevant(owed.Previous)
                    && !(came.Previous is null && mayBeCompacted)))
            {
                bool isSkipped = owed?.KeyValue.ModRevision < came.KeyValue.ModRevision
                    || (owed?.KeyValue.ModRevision == came.KeyValue.ModRevision
                        && owed.KeyValue.Key != came.KeyValue.Key);
                return Anomaly.Of(
                    Guarantee.WatchCompleteness,
                    isSkipped ? "a watch skipped an event" : "a watch sent an event that did not happen so",
                    truth.CauseOf(owed?.KeyValue.ModRevision ?? 0),
                    watch,
                    $"expected: {owed?.ToString() ?? "nothing"}",
                    $"it sent: {came}");
            }

            _events++;
        }

        string? fault = WatchChecks.Atomic(watch.Log)
            ?? WatchChecks.NeedlesslyCompacted(watch.Log, [.. watch.Log.Changes]);
        return fault is null ? null : Anomaly.Of(Guarantee.WatchCompleteness, "a watch broke off", watch, fault);
    }

    private Anomaly? CheckProgress(RecordedWatch watch, WatchEvent[] all)
    {
        long next = watch.Log.Start;
        foreach (WatchItem item in watch.Log.Items)
        {
            if (item is WatchItem.Events events)
            {
                next = events.Changes[^1].KeyValue.ModRevision + 1;
            }
            else if (item is WatchItem.Progress && item.HeaderRevision <= truth.Horizon)
            {
                _notifications++;
                WatchEvent? owed = WatchChecks.Owed(watch.Log with { Start = next }, all).FirstOrDefault();
                if (owed?.KeyValue.ModRevision <= item.HeaderRevision)
                {
                    return Anomaly.Of(
                        Guarantee.Progress,
                        "a progress notification overtook an event",
                        truth.CauseOf(owed.KeyValue.ModRevision),
                        watch,
                        $"it claimed to have sent all up to revision {item.HeaderRevision}, and had not sent: {owed}");
                }
            }
        }

        return null;
    }
}
