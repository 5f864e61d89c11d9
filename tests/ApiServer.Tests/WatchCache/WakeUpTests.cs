using Keelson.ApiServer.WatchCache;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: no watch misses a wake-up, and thousands are not woken more often than necessary.</summary>
public sealed class WakeUpTests
{
    [Test]
    public void Crowd_AfterABurstOfEvents_IsWokenInSlices_AndTwiceInAll() => VirtualThread.Run(static async time =>
    {
        (WatcherSet set, WatchSignal local) = (new(), new(default));
        set.Add(local);
        List<TimeSpan> woken = AddCrowd(set, 1000, time);

        for (int happened = 0; happened < 50; happened++)
        {
            set.Wake(time);
            Assert.That(TakeWakeUp(local), Is.True);
        }

        await Task.Delay(TimeSpan.FromMinutes(1), time);
        Assert.That(woken.CountBy(static at => at).Max(static slice => slice.Value), Is.EqualTo(WatcherSet.SliceSize));
        Assert.That(woken, Has.Count.EqualTo(2000));
    });

    [Test]
    public void Crowd_OnABusyServer_DoesNotWaitForLong() => VirtualThread.Run(static async time =>
    {
        var set = new WatcherSet();
        List<TimeSpan> woken = AddCrowd(set, 50_000, time);
        TimeSpan request = TimeSpan.FromMilliseconds(100);

        set.Wake(time);
        while (woken.Count < 50_000)
        {
            // The slice's timer fires while a request is in the queue.
            time.RunNextTimer();
            await Task.Yield();
            time.Pass(request);
            await Task.Yield();
            await Task.Yield();
            await Task.Yield();
        }

        Assert.That(woken[^1], Is.InRange(WatcherSet.SweepMax, WatcherSet.SweepMax + (6 * request)));
    });

    [TestCase(0, 25)]
    [TestCase(10, 25 + 10 + 40)]
    [TestCase(100, 25 + 100 + 150)]
    public void Crowd_LeavesABusyServerTimeForItsQueue(int queueMillis, int sliceMillis) =>
        VirtualThread.Run(async time =>
        {
            var set = new WatcherSet();
            List<TimeSpan> woken = AddCrowd(set, 3 * WatcherSet.SliceSize, time);

            set.Wake(time);
            await Task.Yield();
            time.RunNextTimer();
            await Task.Yield();
            time.Pass(TimeSpan.FromMilliseconds(queueMillis));
            await Task.Delay(TimeSpan.FromSeconds(1), time);

            Assert.That((woken[WatcherSet.SliceSize] - woken[0]).TotalMilliseconds, Is.EqualTo(sliceMillis));
        });

    [Test]
    public void Bookmarks_OfOneConnection_ComeTogetherAndEveryMinute_ButNotAtOnce()
    {
        long[] BookmarksOf(int port, long start)
        {
            var schedule = new BookmarkSchedule(port, EndsAt: 300_000);
            List<long> times = [start];
            for (long at = schedule.FirstAfter(start); at != long.MaxValue; at = schedule.NextAfter(at))
            {
                times.Add(at);
            }

            return [.. times];
        }

        Assert.That(BookmarksOf(120, 1234), Is.EqualTo([1234, 60_000, 120_000, 180_000, 240_000, 298_000]));
        Assert.That(BookmarksOf(122, 45_000), Is.EqualTo([45_000, 59_000, 119_000, 179_000, 239_000, 298_000]));
        Assert.That(BookmarksOf(120, 55_000), Is.EqualTo([55_000, 115_000, 120_000, 180_000, 240_000, 298_000]));
    }

    [Test]
    public void Deadline_WakesItsWatch_UnlessItWasMovedOrRemoved()
    {
        var deadlines = new WatchDeadlines();
        WatchSignal[] watchers = [new(default), new(default), new(default), new(default)];
        Array.ForEach(watchers, watcher => deadlines.Set(watcher, 1500));
        deadlines.Set(watchers[1], 2100);
        deadlines.Set(watchers[2], 2101);
        deadlines.Set(watchers[3], null);

        deadlines.WakeDue(2100);

        Assert.That(watchers.Select(TakeWakeUp), Is.EqualTo([true, true, false, false]));
    }

    /// <returns>The time of each wake-up so far.</returns>
    private static List<TimeSpan> AddCrowd(WatcherSet set, int count, VirtualTime time)
    {
        List<TimeSpan> woken = [];
        async Task FollowAsync(WatchSignal watcher)
        {
            set.Add(watcher);
            while (true)
            {
                await watcher.WaitAsync();
                woken.Add(time.Passed);
            }
        }

        for (int port = 1; port <= count; port++)
        {
            _ = FollowAsync(new WatchSignal(default) { Port = port });
        }

        return woken;
    }

    private static bool TakeWakeUp(WatchSignal watcher)
    {
        ValueTask waiting = watcher.WaitAsync();
        if (waiting.IsCompleted)
        {
            return true;
        }

        watcher.Wake();
        return false;
    }
}
