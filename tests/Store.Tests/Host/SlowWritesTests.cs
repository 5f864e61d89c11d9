using System.Text;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Maintenance;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: a member's memory follows its use, and a burst keeps its large checkpoints.</summary>
public sealed class SlowWritesTests
{
    private const int CheckpointBytes = 256 << 10;

    [Test]
    public void Tail_IsSmallWhileWritesAreSlow([Values] bool shrinks)
    {
        using var store = new SteppedEngine(new SimulatedDisk(new SeededRandom(1)));
        var tuning = new EngineTuning { CheckpointBytes = CheckpointBytes, HistoryChunkBytes = 4 << 10 };
        store.Open(SimulatedEngine.Options with
        {
            TailBytesMax = CheckpointBytes / 2,
            Tuning = tuning with { ShrinksWhenSlow = shrinks },
        });

        long slow = FindLargestTail(store, pauseMilliseconds: 5000);
        long fast = FindLargestTail(store, pauseMilliseconds: 1);

        Assert.That(slow, shrinks ? Is.LessThan(CheckpointBytes / 4) : Is.GreaterThan(CheckpointBytes));
        Assert.That(fast, Is.GreaterThan(CheckpointBytes));
    }

    [Test]
    public void Caches_KeepOnlyWhatIsRead([Values] bool shrinks)
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        var options = new StoreOptions { Tuning = new EngineTuning { ShrinksWhenSlow = shrinks } };
        string[] keys = [.. Enumerable.Range(0, 4000).Select(static number => $"key-{number:d4}")];
        using var filled = new SteppedEngine(disk);
        filled.Open(options);
        filled.Execute(keys.Select(static key => new Model.Operation.Put(key, key)));
        filled.Stop();
        disk.Restart();
        using var store = new SteppedEngine(disk);
        store.Open(options);

        (long pages, long values) = ReadForSweeps(store, keys);
        (long fewerPages, long fewerValues) = ReadForSweeps(store, keys[..400]);

        Assert.That((double)fewerPages / pages, shrinks ? Is.InRange(0.05, 0.25) : Is.EqualTo(1));
        Assert.That((double)fewerValues / values, shrinks ? Is.InRange(0.05, 0.25) : Is.EqualTo(1));
        Assert.That(ReadForSweeps(store, keys), Is.EqualTo((pages, values)));
    }

    /// <summary>Returns the bytes of both caches right after a sweep.</summary>
    private static (long Pages, long Values) ReadForSweeps(SteppedEngine store, string[] keys)
    {
        for (int sweep = 0; sweep < 3; sweep++)
        {
            Assert.That(
                keys.Select(key => store.Engine.Readers.Get(Encoding.ASCII.GetBytes(key))?.Value.ToString()).ToArray(),
                Is.EqualTo(keys));
            store.Clock.Advance(UnusedCaches.SweepMilliseconds);
            store.Step();
        }

        return (store.Parts!.Pages.ResidentBytes, store.Parts.History.Blocks.CacheBytes);
    }

    private static long FindLargestTail(SteppedEngine store, int pauseMilliseconds)
    {
        long largest = 0;
        for (int put = 0; put < 600; put++)
        {
            store.Execute(new Model.Operation.Put("key", new string('x', 1000)));
            store.Clock.Advance(pauseMilliseconds);
            largest = Math.Max(largest, store.Parts!.History.TailBytes);
        }

        return largest;
    }
}
