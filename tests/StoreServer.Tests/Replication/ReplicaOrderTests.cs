using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft.Membership;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

public sealed class ReplicaOrderTests
{
    /// <summary>The commit loop sleeps after a poll, and a segment wakes it only once.</summary>
    [Test]
    public void Poll_WithTheSegmentThatABatchWaitedFor_CommitsTheBatch()
    {
        var self = new MemberId(1);
        var ordering = new ReplicaOrdering(new ReplicaOptions
        {
            Self = self,
            Bootstrap = Configuration.Of(self),
            Send = static _ => { },
        });
        using var parts = StoreParts.Open(
            new SimulatedDisk(new SeededRandom(1)), new StoreOptions { LogSegmentBytes = 64 << 10 },
            new SeededRandom(2), ordering);
        var segments = new SegmentMaintenance(parts.Disk, static _ => true);
        Action<LogWrite> write = write =>
        {
            using IDiskFile file = parts.Disk.Open(write.SegmentName, DiskOpenMode.Existing);
            file.WriteDurable(write.Offset, write.Bytes);
            ordering.Order.Written(write);
        };
        IBatchOrder order = ordering.Create(
            new OrderContext(parts, segments, new LogWriting(write, write), new BatchPool())
            {
                Threads = EngineThreads.Instance,
                Random = new SeededRandom(3),
                Clock = new ClusterClock(new SystemClock(), 0),
                Wake = static () => { },
                StepSoon = static () => { },
            });
        order.Poll();
        do
        {
            while (order.TryTakeCommitted(out _))
            {
            }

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
