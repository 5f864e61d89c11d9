using Keelson.ApiServer.WatchCache;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: no watch misses a wake-up, and thousands are not woken more often than necessary.</summary>
public sealed class WakeUpTests
{
    [Test]
    public Task Crowd_AfterABurstOfEvents_IsWokenInSlices_AndTwiceInAll() => Task.Run(static () =>
    {
        (FakeTimeProvider time, WatcherSet set, WatchSignal local) = (new(), new(), new(default));
        WatchSignal[] nodes =
            [.. Enumerable.Range(0, 1000).Select(static _ => new WatchSignal(default) { IsRemote = true })];
        Array.ForEach([.. nodes, local], set.Add);

        for (int happened = 0; happened < 50; happened++)
        {
            set.Wake(time);
            Assert.That(TakeWakeUp(local), Is.True);
        }

        List<int> woken = [];
        for (int tick = 0; tick < 50; tick++)
        {
            woken.Add(nodes.Count(TakeWakeUp));
            time.Advance(WatcherSet.SlicePeriod);
        }

        Assert.That((woken.Max(), woken.Sum()), Is.EqualTo((WatcherSet.SliceSize, 2 * nodes.Length)));
    });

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
