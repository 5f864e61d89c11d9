using System.Collections.Concurrent;
using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Log;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Persists Raft's writes. Each becomes log records, the records are combined into log writes, several of which may be
/// in flight, and completed writes are reported in order.
/// </summary>
internal sealed class RaftLogWriter
{
    private readonly LogAppender _log;
    private readonly LogWriting _writing;
    private readonly ConcurrentQueue<LogWrite> _written = new();
    private readonly Queue<Piece> _unstaged = new();
    private readonly Queue<(SequenceNumber Last, long Write)> _staged = new();

    public RaftLogWriter(LogAppender log, LogWriting writing)
    {
        _log = log;
        _writing = writing;
    }

    /// <summary>True when nothing more can be written until a write completes or a new segment is ready.</summary>
    public bool IsFull => _unstaged.Count > 0 || _log.WritesInFlight >= LogOptions.WritesInFlightMax;

    /// <summary>Whether records wait although no write is in flight.</summary>
    public bool WaitsForSegment => _unstaged.Count > 0 && _log.WritesInFlight == 0;

    /// <summary>Nothing is on its way to the disk.</summary>
    public bool IsIdle => _unstaged.Count == 0 && _log.IsIdle;

    /// <summary>Queues the hard state and entries that must become durable.</summary>
    public void Add(Ready ready)
    {
        int entries = ready.Entries.Count;
        if (ready.HardState is { } state)
        {
            var hardState = new Store.Log.HardStateRecord(state.Term, state.Vote);
            _unstaged.Enqueue(new Piece { HardState = hardState, Write = entries == 0 ? ready.Write : 0 });
        }

        for (int position = 0; position < entries; position++)
        {
            long write = position == entries - 1 ? ready.Write : 0;
            _unstaged.Enqueue(new Piece { Entry = ready.Entries[position], Write = write });
        }
    }

    /// <summary>Starts as many log writes as may be in flight.</summary>
    /// <param name="mayWait">The caller has nothing else to do while a small write is performed.</param>
    public void Flush(bool mayWait)
    {
        while (true)
        {
            Stage();
            bool more = _unstaged.Count > 0;
            bool waits = !more && _log.WritesInFlight > 0 && _log.StagedBytes < LogWriting.OverlapBytesMin;
            if (!_log.CanTakeWrite || waits)
            {
                return;
            }

            bool here = mayWait && _log.WritesInFlight == 0 && _log.StagedBytes <= LogWriting.OwnWriteBytesMax;
            LogWrite write = _log.TakeWrite();
            (here ? _writing.Perform : _writing.Submit)(write);
        }
    }

    /// <summary>A log write is durable. Any thread.</summary>
    public void Written(LogWrite write) => _written.Enqueue(write);

    /// <summary>The last of consensus' writes that is durable and was not reported yet; 0 when there is none.</summary>
    public long TakeDurable()
    {
        while (_written.TryDequeue(out LogWrite? write))
        {
            _log.Complete(write);
        }

        long durable = 0;
        while (_staged.TryPeek(out (SequenceNumber Last, long Write) oldest) && oldest.Last <= _log.Durable.Sequence)
        {
            durable = _staged.Dequeue().Write;
        }

        return durable;
    }

    /// <summary>Proves the last records durable: see the log's watermark.</summary>
    public void Settle()
    {
        if (_unstaged.Count == 0 && _log.NeedsWatermark && _log.HasSpace(0))
        {
            _log.StageWatermark();
            _writing.Submit(_log.TakeWrite());
        }
    }

    private void Stage()
    {
        while (_unstaged.TryPeek(out Piece piece) && _log.HasSpace(piece.Bytes))
        {
            _unstaged.Dequeue();
            if (piece.HardState is { } state)
            {
                _log.StageHardState(state);
            }
            else
            {
                Entry entry = piece.Entry;
                _log.Stage(entry.Index, entry.Term, entry.Payload.Span, entry.Kind == EntryKind.Configuration);
            }

            if (piece.Write != 0)
            {
                _staged.Enqueue((_log.LastSequence, piece.Write));
            }
        }
    }

    /// <summary>
    /// A record to be staged. <see cref="Write"/> is the number of the Raft write that it ends, otherwise 0.
    /// </summary>
    private readonly record struct Piece
    {
        public Store.Log.HardStateRecord? HardState { get; init; }

        public Entry Entry { get; init; }

        public long Write { get; init; }

        public int Bytes => HardState is null ? Entry.Payload.Length : LogFormat.HardStateBytes;
    }
}
