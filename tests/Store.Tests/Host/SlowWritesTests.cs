using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: a master's memory follows the rate of its writes, and a burst keeps its large checkpoints.</summary>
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
