using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Opens a stream at any member, with watches of all kinds, and keeps asking for progress. It leaves only when they
/// have caught up with that member's <see cref="Observer"/>.
/// </summary>
/// <param name="chooseStart">Returns a revision that need not be in the past.</param>
internal sealed class Roamer(
    int number, ChaosOptions options, RunClock clock, Stretch stretch, Func<Random, long> chooseStart)
{
    /// <summary>Most watches from the past start at most this far back.</summary>
    public const int RevisionsBack = 100;

    /// <summary>The most revisions that etcd sends in one response (watchBatchMaxRevs).</summary>
    public const int RevisionsInResponse = 1000;

    private const int RevisionsFarBack = RevisionsInResponse * 3 / 2;
    private const int RevisionsDropped = 20;
    private const int WatchesMax = 4;
    private const int RequestsMax = 15;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan EdgeInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    /// <summary>It is short, so that the next fault seldom ends a stuck watch before it is noticed.</summary>
    private readonly TimeSpan _patience = TimeSpan.FromSeconds(Math.Min(15, options.Patience.TotalSeconds));
    private readonly Random _random = new(options.Seed + number);
    private int _turn = number;
    private long _first;

    public WatchHistory History { get; } = new();

    public int ProgressRequests { get; private set; }

    public async Task RunAsync(
        IReadOnlyList<Observer> observers, long first, CancellationToken calling, CancellationToken watching)
    {
        _first = first;
        for (int round = _turn; await Polling.SleepAsync(Interval, calling); round++)
        {
            Observer observer = observers[_random.Next(observers.Count)];
            if (observer.Seen > first)
            {
                await using var stream = new WatchStream(observer.Member, clock, History, watching);
                await VisitAsync(stream, observer, 1 + (round % WatchesMax), calling);
            }
        }
    }

    /// <summary>
    /// Instead of roaming, watches from the oldest revision that is kept, and from before it. Random starts seldom meet
    /// that edge. It goes there after each compaction, and again when the history has grown.
    /// </summary>
    public async Task RunAtEdgeAsync(
        IReadOnlyList<Observer> observers,
        long first,
        Func<long> findCompacted,
        CancellationToken calling,
        CancellationToken watching)
    {
        (long visited, TimeSpan next) = (first, clock.Now + EdgeInterval);
        while (await Polling.SleepAsync(Interval, calling))
        {
            long edge = findCompacted();
            if (edge == visited && clock.Now < next)
            {
                continue;
            }

            Observer observer = observers[_random.Next(observers.Count)];
            long[] starts = edge == visited
                ? [Math.Max(edge, observer.Seen - RevisionsFarBack)]
                : [edge, edge - 1, edge - RevisionsDropped];
            (visited, next) = (edge, clock.Now + EdgeInterval);
            foreach (long start in starts)
            {
                var log = new WatchLog(stretch.FirstKey, stretch.AfterLastKey, Math.Max(first + 1, start));
                await FollowAsync(observer, log, observer.Seen, FindDue, watching);

                Task<long> FindDue() => Task.FromResult(observer.FindOwed(log)?.KeyValue.ModRevision ?? 0);
            }
        }
    }

    /// <summary>Opens one watch on a stream of its own, and stays until that has ended or caught up.</summary>
    /// <param name="floor">See <see cref="RecordedWatch.Floor"/>.</param>
    /// <param name="findDue">Called after the confirmation. It returns the revision of an event that must come.</param>
    public async Task FollowAsync(
        Observer observer, WatchLog log, long floor, Func<Task<long>> findDue, CancellationToken watching)
    {
        var watch = new RecordedWatch(observer.Member.Name, clock.Now, log with { IsCut = true }) { Floor = floor };
        await using var stream = new WatchStream(observer.Member, clock, History, watching);
        await stream.CreateAsync(watch);
        if (await AwaitAsync(stream, watch, () => watch.IsConfirmed, "its confirmation"))
        {
            long due = await findDue();
            await AwaitAsync(stream, watch, () => watch.HasEnded || watch.Reached >= due, $"revision {due}");
        }
    }

    private async Task VisitAsync(WatchStream stream, Observer observer, int count, CancellationToken calling)
    {
        // No progress is asked for meanwhile, because etcd's answer could arrive after a later watch's confirmation.
        List<RecordedWatch> watches = [];
        while (watches.Count < count)
        {
            RecordedWatch watch = Choose(observer, sharesStream: count > 1);
            watches.Add(watch);
            await stream.CreateAsync(watch);
            if (!await AwaitAsync(stream, watch, () => watch.IsConfirmed, "its confirmation"))
            {
                return;
            }
        }

        await StayAsync(stream, calling);
        if (count > 1 && _random.Next(2) == 0 && watches[_random.Next(count)] is { HasEnded: false } left)
        {
            await stream.CancelAsync(left);
            if (!await AwaitAsync(stream, left, () => left.HasEnded, "the confirmation that it is canceled"))
            {
                return;
            }
        }

        await StayAsync(stream, calling);
        foreach (RecordedWatch watch in watches)
        {
            if (observer.FindOwed(watch.Log) is { KeyValue.ModRevision: var due } owed
                && !await AwaitAsync(stream, watch, () => watch.HasEnded || watch.Reached >= due, $"{owed}"))
            {
                return;
            }
        }
    }

    private async Task StayAsync(WatchStream stream, CancellationToken calling)
    {
        for (int left = _random.Next(RequestsMax); left >= 0 && stream.IsOpen; left--)
        {
            await stream.AskProgressAsync();
            ProgressRequests++;
            if (!await Polling.SleepAsync(Interval, calling))
            {
                return;
            }
        }
    }

    /// <summary>Only sleeps in calm count, so that neither a fault nor a stalled machine makes a watch late.</summary>
    private async Task<bool> AwaitAsync(WatchStream stream, RecordedWatch watch, Func<bool> isDone, string owed)
    {
        TimeSpan waited = TimeSpan.Zero;
        for (int ticks = 1; stream.IsOpen && !isDone(); ticks++)
        {
            if (waited > _patience)
            {
                string summary = $"a watch made no progress for {_patience.TotalSeconds} s in a healthy cluster";
                History.Anomalies.Enqueue(
                    new(Guarantee.WatchCompleteness, clock.Now, summary, [$"{watch}", $"it lacks: {owed}"]));
                return false;
            }

            await Task.Delay(Tick);
            if (ticks % 10 == 0 && stretch.IsCalm() && await stream.Member.ServesAsync())
            {
                waited += 10 * Tick;
            }
        }

        return stream.IsOpen;
    }

    /// <summary>Starts and keys come in turn, so that a short run has each.</summary>
    private RecordedWatch Choose(Observer observer, bool sharesStream)
    {
        long seen = observer.Seen;
        long start = (++_turn % 3) switch
        {
            0 => 0,
            1 => Math.Max(_first + 1, seen - (_random.Next(40) == 0 ? RevisionsFarBack : _random.Next(RevisionsBack))),
            _ => chooseStart(_random),
        };
        int key = _random.Next(7);
        WatchLog log = (_turn % 7) switch
        {
            0 when !options.IsSubset => new(LeaseHolder.KeyPrefix, $"{LeaseHolder.KeyPrefix[..^1]}0", start),
            6 when !options.IsSubset => new($"{stretch.FirstKey}{key}", $"{stretch.FirstKey}{key + 3}", start),
            2 or 5 => new($"{stretch.FirstKey}{key}", "", start),
            _ => new(stretch.FirstKey, stretch.AfterLastKey, start),
        };
        int option = options.IsSubset ? 0 : _random.Next(8);
        log = log with { IsCut = true, NoPut = option == 1, NoDelete = option == 2, PreviousKeyValue = option < 6 };
        return new RecordedWatch(observer.Member.Name, clock.Now, log)
        {
            Floor = seen,
            SharesStream = sharesStream,
            Id = option == 3 ? WatchesMax + _turn : 0,
        };
    }
}
