using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>A member's <see cref="ReplicaOrder"/> without threads. Its log writes are durable at once.</summary>
internal sealed class SteppedOrder : IDisposable
{
    private readonly StoreParts _parts;

    public SteppedOrder(ReplicaOptions options, IClock clock, int segmentBytes)
    {
        var ordering = new ReplicaOrdering(options);
        var random = new SeededRandom(options.Self.Value);
        _parts = StoreParts.Open(
            new SimulatedDisk(random), new StoreOptions { LogSegmentBytes = segmentBytes }, random, ordering);
        Segments = new SegmentMaintenance(_parts.Disk, static _ => true, new ManualClock());
        ordering.Create(new OrderContext(_parts, Segments, new LogWriting(Write, Write), new BatchPool())
        {
            Threads = EngineThreads.Instance,
            Random = random,
            Clock = new ClusterClock(clock, 0),
            Wake = () => WakeUps++,
            StepSoon = () => WakeUps++,
        });
        Order = ordering.Order;
    }

    public ReplicaOrder Order { get; }

    public SegmentMaintenance Segments { get; }

    public int Syncs { get; set; }

    /// <summary>How often the commit loop had to run for a message or a timer.</summary>
    public int WakeUps { get; set; }

    public void Propose(int bytes)
    {
        var batch = new Batch(observer: null);
        batch.Writer.Add(RequestKind.Put, new byte[bytes]);
        Order.Propose(batch, 0);
    }

    /// <summary>Does what the commit loop does in a round, and returns the number of committed batches.</summary>
    public int Step()
    {
        Order.Poll();
        if (Order.NeedsSettling)
        {
            Order.Settle();
        }

        int committed = 0;
        while (Order.TryTakeCommitted(out _))
        {
            committed++;
        }

        return committed;
    }

    public void Dispose() => _parts.Dispose();

    private void Write(LogWrite write)
    {
        using IDiskFile file = _parts.Disk.Open(write.SegmentName, DiskOpenMode.Existing);
        file.WriteDurable(write.Offset, write.Bytes);
        Syncs++;
        Order.Written(write);
    }
}
