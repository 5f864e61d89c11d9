using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft;
using Keelson.Raft.Log;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Reads entries that consensus no longer has in memory back from the log, mostly for lagging members. It has its own
/// loop, which most members never need: a slow disk delays only the lagging member and no heartbeat.
/// </summary>
/// <remarks>Each requested range is answered once, unless reading fails; then the member fails.</remarks>
internal sealed class LogEntryLoader(OrderContext context, EntryLocations locations)
{
    /// <summary>Entries read at once, however small they are.</summary>
    private const int EntriesMax = 4096;

    private readonly ConcurrentQueue<PendingRead> _requested = new();
    private readonly ConcurrentQueue<PendingRead> _read = new();
    private PendingRead? _inProgress;
    private ILoop? _loop;
    private volatile Exception? _failure;

    /// <summary>Requests a range of entries. Commit loop.</summary>
    public void Request(EntryRange range)
    {
        // Locations are looked up now, since the log may be truncated before the disk is read.
        long last = Math.Min(range.Last.Value, range.First.Value + EntriesMax - 1);
        var found = new EntryLocation[last - range.First.Value + 1];
        for (int position = 0; position < found.Length; position++)
        {
            found[position] = locations[new LogIndex(range.First.Value + position)];
        }

        _requested.Enqueue(new PendingRead(range, found));
        if (_loop is null)
        {
            _loop = context.Threads.CreateLoop("keelson recall", Step, Fail);
            _loop.Start();
        }

        _loop.Wake();
    }

    /// <summary>Passes the entries read since the last call to consensus. Commit loop.</summary>
    /// <exception cref="DiskException">The log could not be read.</exception>
    public void Respond(RaftCore core)
    {
        while (_read.TryDequeue(out PendingRead? reading))
        {
            // A segment that was released meanwhile has been reused or deleted.
            bool isGone = reading.Range.First < locations.First;
            if (reading.Failure is not null && !isGone)
            {
                ExceptionDispatchInfo.Throw(reading.Failure);
            }

            core.Recalled(reading.Range, isGone ? [] : reading.Entries);
        }

        if (_failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    /// <summary>The commit loop has ended: nothing more is read.</summary>
    public void End() => _loop?.Dispose();

    // One step reads and the next one reports: in simulated time, a step's disk calls complete only when it ends.
    private TimeSpan Step()
    {
        if (_inProgress is not null)
        {
            _read.Enqueue(_inProgress);
            context.Wake();
        }

        if (!_requested.TryDequeue(out _inProgress))
        {
            return Timeout.InfiniteTimeSpan;
        }

        Read(_inProgress);
        return TimeSpan.Zero;
    }

    private void Read(PendingRead reading)
    {
        try
        {
            EntryRange range = reading.Range;
            reading.Entries = LogEntries.Read(context.Parts.Disk, range.First, reading.Locations, range.BytesMax);
        }
        catch (DiskException exception)
        {
            reading.Failure = exception;
        }
    }

    private void Fail(Exception exception)
    {
        _failure = exception;
        context.Wake();
    }

    private sealed record PendingRead(EntryRange Range, EntryLocation[] Locations)
    {
        public IReadOnlyList<Entry> Entries { get; set; } = [];

        public DiskException? Failure { get; set; }
    }
}
