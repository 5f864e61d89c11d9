using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;

namespace Keelson.Simulation.OneNode;

/// <summary>Log writes in virtual time; they overlap and complete in any order.</summary>
internal sealed class SimulatedLogWriters(
    TimedDisk disk, SimulatedMachine machine, LogRecorder recorder, Action<LogWrite, Exception?> completed)
    : ILogWriters
{
    private readonly OverlappingWrites _writes = new(disk, machine);
    private Exception? _failure;

    /// <summary>Planted fault: writes are reported before they are durable.</summary>
    public bool ReportsAtOnce { get; init; }

    public void Submit(LogWrite write)
    {
        recorder.Record(write.Bytes);
        if (_failure is { } failure)
        {
            machine.World.After(1, "log write refused", () => completed(write, failure));
            return;
        }

        if (ReportsAtOnce)
        {
            _writes.Begin(write.SegmentName, write.Offset, write.Bytes, static _ => { });
            machine.World.After(1, "log write pretended", () => completed(write, null));
            return;
        }

        _writes.Begin(write.SegmentName, write.Offset, write.Bytes, failure =>
        {
            _failure ??= Explain(failure, write);
            completed(write, _failure);
        });
    }

    public bool TryPerform(LogWrite write, out Exception? failure)
    {
        failure = Perform(write);
        return true;
    }

    /// <summary>A member's disk names the file that is gone, but these writes go past it.</summary>
    private static Exception? Explain(Exception? failure, LogWrite write) =>
        failure is DiskException { Error: DiskError.NotFound } cause
            ? new UnreadableFileException(write.SegmentName, 0, cause)
            : failure;

    private Exception? Perform(LogWrite write)
    {
        recorder.Record(write.Bytes);
        if (_failure is not null)
        {
            return _failure;
        }

        if (ReportsAtOnce)
        {
            _writes.Begin(write.SegmentName, write.Offset, write.Bytes, static _ => { });
            return null;
        }

        try
        {
            using IDiskFile file = disk.Open(write.SegmentName, DiskOpenMode.Existing);
            file.WriteDurable(write.Offset, write.Bytes);
            return null;
        }
        catch (DiskException exception)
        {
            return _failure = Explain(exception, write);
        }
    }

    /// <summary>The process has ended; no callbacks any more.</summary>
    public void Abandon() => _writes.Abandon();

    public void Dispose() => _writes.FinishAll();
}
