using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Order;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// If checkpoints cannot keep up, writes are slowed down before the replayed tail is four times as long as the one that
/// makes a checkpoint due.
/// </summary>
internal sealed class ProposalThrottleTests
{
    private const int Due = 50;
    private const int SegmentsDue = 2;
    private const int Writers = 4;
    private const int PutsPerWriter = 200;

    /// <summary>
    /// A blocked checkpoint also blocks the preparing of log segments. Two of this size hold all puts up to the limit,
    /// even if each takes a block of its own and is followed by a watermark.
    /// </summary>
    private const int SegmentBytes = 1032 << 10;

    private static readonly string Value = new('v', 80);

    [TestCase(Due, long.MaxValue, TestName = "Tail_CheckpointIsBlocked_StaysBelowFourTimesTheRequests")]
    [TestCase(long.MaxValue, Due * 100, TestName = "Tail_CheckpointIsBlocked_StaysBelowFourTimesTheBytes")]
    public async Task Tail_CheckpointIsBlocked_StaysBounded(long requests, long bytes)
    {
        var disk = new GatedDisk(new SimulatedDisk(new SeededRandom(1)));
        await using StoreEngine engine = Open(disk, requests, bytes);
        disk.CloseGate();
        Task[] writers = [.. Enumerable.Range(0, Writers).Select(writer => WriteAsync(engine, writer))];
        Task all = Task.WhenAll(writers);
        try
        {
            await TestWait.UntilAsync(() => engine.Throttle.IsStopped || all.IsCompleted, "writes are throttled");
            // A put of 100 recorded bytes and its key. The result may exceed the limit by the proposals that were in
            // progress.
            Assert.That(engine.State.Revision.Value, Is.InRange(Due, (ReplayBacklog.TailsMax * Due) + Writers + 1));
            Assert.That(all.IsCompleted, Is.False);
        }
        finally
        {
            disk.OpenGate();
        }

        await all.WaitAsync(TestWait.Limit);
        Assert.That(engine.State.Revision, Is.EqualTo(new Revision((Writers * PutsPerWriter) + 1)));
    }

    // Goal: small writes that each change another leaf do not fill the memory while a checkpoint is slow.
    [Test]
    public async Task Put_ToScatteredKeys_WaitsOnceTheirLeavesAreTwiceTheCache()
    {
        const int Keys = 40_000;
        var disk = new GatedDisk(new SimulatedDisk(new SeededRandom(1)));
        await using (StoreEngine filling = SimulatedEngine.Open(disk, new SystemClock()))
        {
            foreach (int[] keys in Enumerable.Range(0, Keys).Chunk(1000))
            {
                await Task.WhenAll(keys.Select(key => filling.PutAsync($"{key:d5}", "")));
            }
        }

        StoreOptions small = SimulatedEngine.Options with
        {
            TreeCacheBytesMax = 32 << 10,
            Tuning = new EngineTuning { LeafBytesDueMin = 1, LeafPatchShare = 0 },
        };
        await using StoreEngine engine = SimulatedEngine.Open(disk, new SystemClock(), small);
        disk.CloseGate();
        Task all = Task.Run(async () =>
        {
            foreach (int[] leaves in Enumerable.Range(0, 100).Chunk(10))
            {
                await Task.WhenAll(leaves.Select(leaf => engine.PutAsync($"{leaf * (Keys / 100):d5}", "")));
            }
        });
        try
        {
            await TestWait.UntilAsync(() => engine.Throttle.IsStopped || all.IsCompleted, "writes are throttled");
            Assert.That(engine.State.Revision.Value - Keys, Is.InRange(30, 80));
        }
        finally
        {
            disk.OpenGate();
        }

        await all.WaitAsync(TestWait.Limit);
    }

    [Test]
    public async Task Put_LogOfManySegments_WaitsForTheCheckpointThatFreesThem()
    {
        var simulated = new SimulatedDisk(new SeededRandom(1));
        var disk = new GatedDisk(simulated);
        // Each start after a crash begins a new segment. It is small, and counts as a quarter.
        for (int crash = 0; crash < 4 * ReplayBacklog.TailsMax * SegmentsDue; crash++)
        {
            StoreEngine crashing = Open(disk, long.MaxValue, long.MaxValue, segments: int.MaxValue, grows: true);
            await crashing.PutAsync($"crash-{crash}", Value);
            simulated.Faults = static _ => new DiskFault(DiskFaultKind.ErrorBefore, DiskError.Failed);
            await StopCrashedAsync(crashing);
            simulated.Restart();
        }

        disk.CloseGate();
        await using StoreEngine engine = Open(disk, long.MaxValue, long.MaxValue, grows: true);
        Task put = engine.PutAsync("waits", Value);
        try
        {
            await TestWait.UntilAsync(() => engine.Throttle.IsStopped || put.IsCompleted, "writes are throttled");
            Assert.That(put.IsCompleted, Is.False);
        }
        finally
        {
            disk.OpenGate();
        }

        await put.WaitAsync(TestWait.Limit);
        await TestWait.UntilAsync(
            () => disk.List().Count(name => name.StartsWith("log-", StringComparison.Ordinal)) <= 2 * SegmentsDue,
            "the log segments were freed");
    }

    /// <summary>
    /// After a crash, the tail to replay is longer than twice the due length, and nothing was proposed since the start.
    /// </summary>
    [Test]
    public async Task Put_AfterAStartWithALongTail_IsAccepted()
    {
        var simulated = new SimulatedDisk(new SeededRandom(1));
        var disk = new GatedDisk(simulated);
        disk.CloseGate();
        StoreEngine crashing = Open(disk, Due, long.MaxValue);
        for (int put = 0; put < (5 * Due) / 2; put++)
        {
            await crashing.PutAsync($"key-{put}", Value);
        }

        simulated.Faults = static _ => new DiskFault(DiskFaultKind.ErrorBefore, DiskError.Failed);
        disk.OpenGate();
        await StopCrashedAsync(crashing);
        simulated.Restart();

        disk.CloseGate();
        await using StoreEngine engine = Open(disk, Due, long.MaxValue);
        try
        {
            Assert.That(async () => await engine.PutAsync("next", Value), Throws.Nothing);
        }
        finally
        {
            disk.OpenGate();
        }
    }

    private static async Task StopCrashedAsync(StoreEngine engine)
    {
        try
        {
            await engine.DisposeAsync();
        }
        catch (DiskException)
        {
            // The engine may have noticed the failure before.
        }
    }

    private static StoreEngine Open(
        GatedDisk disk, long requests, long bytes, int segments = SegmentsDue, bool grows = false) => StoreEngine.Open(
        disk,
        new StoreOptions
        {
            RequestBytesMax = 64 << 10,
            LogSegmentBytes = SegmentBytes,
            Tuning = new EngineTuning
            {
                CheckpointRequests = requests,
                CheckpointBytes = bytes,
                FirstLogSegmentBytes = grows ? EngineTuning.Default.FirstLogSegmentBytes : SegmentBytes,
                LogSegmentsDue = segments,
                MaintenanceInterval = TimeSpan.FromMilliseconds(5),
            },
            Failed = static _ => { },
        },
        new SystemClock(),
        new SeededRandom(2));

    private static async Task WriteAsync(StoreEngine engine, int writer)
    {
        for (int put = 0; put < PutsPerWriter; put++)
        {
            await engine.PutAsync($"key-{writer}-{put:d4}", Value);
        }
    }
}
