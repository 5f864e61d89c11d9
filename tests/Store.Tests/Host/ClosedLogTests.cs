using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;

namespace Keelson.Store.Tests.Host;

/// <summary>A store inside a program gives the space of its log back when it closes, and can be opened again.</summary>
public sealed class ClosedLogTests
{
    private static readonly StoreOptions KeepsNoLog = new() { Tuning = new EngineTuning { KeptLogBytes = 1 } };

    /// <summary>The log was cut off although it had entries that no checkpoint has: no start accepted it.</summary>
    [Test]
    public async Task Dispose_DiskAnswersWhenNobodyWaitsAnyMore_KeepsTheLog()
    {
        // Larger than what the commit loop writes itself, so that the loop can end before the write does.
        string value = new('x', 2 * LogWriting.OwnWriteBytesMax);
        var gate = new LogGate();
        var disk = new SimulatedDisk(new SeededRandom(1));
        var engine = StoreEngine.OpenEmbedded(disk, KeepsNoLog);
        await engine.PutAsync("a", "1");
        // If a small record after the first put were held instead, the stop could come before this write.
        disk.Faults = call => call.Length > value.Length ? gate.Pass(call) : DiskFault.None;
        gate.Close();
        Task late = engine.PutAsync("b", value);
        await TestWait.UntilAsync(() => gate.IsHolding, "the write began");
        engine.SkipDrain();
        var stop = Task.Run(async () => await engine.DisposeAsync());
        Assert.That(stop.Wait(TimeSpan.FromMilliseconds(100)), Is.False, "it waits for the write");
        gate.Open();
        await stop;
        Assert.That(async () => await late, Throws.TypeOf<StoreException>());
        await using var again = StoreEngine.OpenEmbedded(disk, KeepsNoLog);
        Assert.That(again.ReadAll(), Is.EqualTo(new Dictionary<string, string> { ["a"] = "1", ["b"] = value }));
    }

    /// <summary>Earlier programs filled a large segment for it when they created a store.</summary>
    [Test]
    public void Dispose_LogWithoutAnEntry_KeepsIt()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        new LogSegmentWork(LogSegmentWorkKind.Prewrite, 1, 0, LogOptions.FirstSegmentBytesDefault).Run(disk);
        for (int start = 0; start < 3; start++)
        {
            using var store = KeyValueStore.Open(disk, KeepsNoLog);
            Assert.That(store.Revision.Value, Is.EqualTo(1));
        }
    }

    /// <summary>Old segments counted as so much log that writes waited for a checkpoint, which frees none.</summary>
    [Test]
    public async Task Put_AfterLogSegmentsWereMadeSmaller_DoesNotWait([Values] bool isClosed)
    {
        const int OldBytes = 64 << 20;
        var disk = new SimulatedDisk(new SeededRandom(1));
        var old = new EngineTuning { FirstLogSegmentBytes = OldBytes, KeptLogBytes = long.MaxValue };
        using (var store = KeyValueStore.Open(disk, new StoreOptions { LogSegmentBytes = OldBytes, Tuning = old }))
        {
            store.Put("a", "1");
        }

        if (!isClosed)
        {
            CleanShutdownMarker.Delete(disk);
        }

        using var again = KeyValueStore.Open(disk, new StoreOptions { LogSegmentBytes = OldBytes / 32 });
        PutResult put = await again.PutAsync("a", "2").AsTask().WaitAsync(TestWait.Limit);
        Assert.That(put.Revision.Value, Is.EqualTo(3));
    }

    /// <summary>A deletion that needs the first segment ended the store: not even reads were possible then.</summary>
    [Test]
    public async Task Delete_FirstWriteOnADiskThatOthersHaveFilled_WaitsForSpace()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        using (var store = KeyValueStore.Open(disk, KeepsNoLog))
        {
            store.Put("a", "1");
        }

        bool hasTried = false;
        disk.Faults = call =>
        {
            hasTried |= call.Kind == DiskCallKind.Delete && LogSegmentName.IsPrewrite(call.File);
            return DiskFault.None;
        };
        disk.CapacityBytes = 0;
        using var again = KeyValueStore.Open(disk, KeepsNoLog);
        Task<DeleteResult> deletion = again.DeleteAsync("a").AsTask();
        await TestWait.UntilAsync(() => hasTried || deletion.IsCompleted, "the log needed a segment");
        Assert.That(again.Get("a")?.Value.ToString(), Is.EqualTo("1"));
        disk.CapacityBytes = long.MaxValue;
        Assert.That((await deletion.WaitAsync(TestWait.Limit)).Deleted, Is.EqualTo(1));
    }
}
