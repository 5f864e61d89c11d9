using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Tests.Host;

public sealed class SingleNodeOrderTests
{
    /// <summary>The commit loop sleeps after a poll, and no one wakes it for a write that it has made itself.</summary>
    [Test]
    public void Poll_WithTheSegmentThatABatchWaitedFor_CommitsTheBatch()
    {
        var options = new StoreOptions { LogSegmentBytes = 64 << 10 };
        using var parts = StoreParts.Open(new SimulatedDisk(new SeededRandom(1)), options, new SeededRandom(2));
        var segments = new SegmentMaintenance(parts.Disk, static _ => true, new ManualClock());
        SingleNodeOrder? order = null;
        Action<LogWrite> write = write =>
        {
            using IDiskFile file = parts.Disk.Open(write.SegmentName, DiskOpenMode.Existing);
            file.WriteDurable(write.Offset, write.Bytes);
            order!.Written(write);
        };
        order = new SingleNodeOrder(
            parts.Log, segments, new LogWriting(write, write), new ClusterClock(new SystemClock(), 0));
        do
        {
            var batch = new Batch(observer: null);
            batch.Writer.Add(RequestKind.Put, new byte[LogOptions.BlockBytes]);
            order.Propose(batch, 0);
            order.Poll();
        }
        while (order.TryTakeCommitted(out _));

        segments.Run();
        order.Poll();
        Assert.That(order.TryTakeCommitted(out _), Is.True);
    }
}
