using System.Collections.Concurrent;
using Keelson.Chaos.Faults;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>Follows all of the run's keys at one member, and resumes where a watch has ended.</summary>
internal sealed class Observer(MemberCalls member, RunClock clock, Stretch stretch)
{
    private const int DeletionsKept = 200;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<(string Key, bool Deleted), WatchEvent> _newest = [];
    private readonly ConcurrentQueue<long> _deletions = [];
    private long _seen;

    public MemberCalls Member => member;

    /// <summary>The revision up to which it has had events, or has been told that they are compacted.</summary>
    public long Seen => Volatile.Read(ref _seen);

    public WatchHistory History { get; } = new();

    /// <summary>The newest event that the member has sent here, and so owes that watch too.</summary>
    public WatchEvent? FindOwed(WatchLog log) =>
        _newest.Values.Where(log.Wants).MaxBy(static change => change.KeyValue.ModRevision);

    /// <summary>The newest of the recent revisions up to this one that has deleted a key; 0 if there is none.</summary>
    public long FindDeletion(long latest) => _deletions.LastOrDefault(revision => revision <= latest);

    public async Task RunAsync(long after, CancellationToken stopping)
    {
        _seen = after;
        do
        {
            var all = new WatchLog("", KeyInterval.ToEnd, Seen + 1) { PreviousKeyValue = true, IsCut = true };
            var watch = new RecordedWatch(member.Name, clock.Now, all);
            await using var stream = new WatchStream(member, clock, History, stopping) { Received = Note };
            await stream.CreateAsync(watch);
            while (stream.IsOpen && !watch.HasEnded)
            {
                await Task.Delay(Interval, CancellationToken.None);
            }
        }
        while (await Polling.SleepAsync(Interval, stopping));
    }

    private void Note(WatchItem item)
    {
        long reached = item is WatchItem.Compacted end ? end.CompactRevision - 1 : 0;
        foreach (WatchEvent change in (item as WatchItem.Events)?.Changes ?? [])
        {
            _newest[(change.KeyValue.Key, change.Deleted)] = change;
            reached = change.KeyValue.ModRevision;
            if (change.Deleted && change.KeyValue.Key.StartsWith(stretch.FirstKey, StringComparison.Ordinal))
            {
                _deletions.Enqueue(reached);
            }
        }

        while (_deletions.Count > DeletionsKept)
        {
            _deletions.TryDequeue(out _);
        }

        Volatile.Write(ref _seen, Math.Max(Seen, reached));
    }
}
