using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Ordering on a single node: a batch is committed when its log write and all earlier ones are durable (etcd issue
/// 14370 was an acknowledgement before that).
/// </summary>
internal sealed class SingleNodeOrder : IBatchOrder
{
    private readonly LogAppender _log;
    private readonly ClusterClock _clock;
    private readonly SegmentMaintenance _segments;
    private readonly Action<LogWrite> _submit;
    private readonly Action<LogWrite> _perform;
    private readonly ConcurrentQueue<LogWrite> _written = new();
    private readonly Queue<Batch> _proposed = new();
    private readonly Term _term;
    private LogIndex _last;
    private LogIndex _durable;
    private Batch? _unstaged;
    private bool _isUsed;

    /// <param name="log">Positioned after the last entry.</param>
    /// <param name="segments">Prepares the log's next segments.</param>
    public SingleNodeOrder(LogAppender log, SegmentMaintenance segments, LogWriting writing, ClusterClock clock)
    {
        _clock = clock;
        _log = log;
        _segments = segments;
        _submit = writing.Submit;
        _perform = writing.Perform;
        _last = log.LastIndex;
        _durable = _last;
        // A single node never votes, so it stays in the term that it found.
        _term = log.LastTerm.Value == 0 ? new Term(1) : log.LastTerm;
    }

    public long BatchBytesMin
    {
        get
        {
            int inFlight = _log.WritesInFlight;
            bool isFull = inFlight >= LogOptions.WritesInFlightMax || _unstaged is not null;
            return isFull ? long.MaxValue : inFlight == 0 ? 0 : LogWriting.OverlapBytesMin;
        }
    }

    public void Written(LogWrite write) => _written.Enqueue(write);

    public void Published(StoreState state)
    {
    }

    /// <summary>Processes the completion of the last log writes.</summary>
    public void Finish() => Poll();

    public void Abandon(Exception failure)
    {
        _unstaged = null;
        while (_proposed.TryDequeue(out Batch? batch))
        {
            batch.Fail(failure);
        }
    }

    public void Propose(Batch batch, long clusterTimeMilliseconds)
    {
        _isUsed = true;
        batch.Writer.Finish(clusterTimeMilliseconds);
        _last = new LogIndex(_last.Value + 1);
        batch.Index = _last;
        batch.Term = _term;
        _clock.Expect(_last);
        _proposed.Enqueue(batch);
        _unstaged = batch;
        Stage();
    }

    public bool WaitsForSegment => _unstaged is not null;

    /// <summary>The batch keeps its index and is written empty, like one that only records the time.</summary>
    public IReadOnlyList<Proposal> Withdraw()
    {
        if (_unstaged is not { Proposals.Count: > 0 } batch)
        {
            return [];
        }

        Proposal[] callers = [.. batch.Proposals];
        long time = new BatchReader(batch.Payload).ClusterTimeMilliseconds;
        batch.Proposals.Clear();
        batch.Writer.Clear();
        batch.Writer.Finish(time);
        return callers;
    }

    /// <summary>Writes the last batch, unless it still waits for a log segment.</summary>
    private void Stage()
    {
        if (_unstaged is not { } batch || !_log.HasSpace(batch.Payload.Length))
        {
            return;
        }

        _unstaged = null;
        _log.Stage(batch.Index, batch.Term, batch.Payload);
        bool isAlone = _log.WritesInFlight == 0;
        LogWrite write = _log.TakeWrite();
        Action<LogWrite> way = isAlone && write.Bytes.Length <= LogWriting.OwnWriteBytesMax ? _perform : _submit;
        way(write);
    }

    public void Poll()
    {
        CompleteWritten();
        _segments.Exchange(_log);
        Stage();
        // The write may have been performed here: then it is complete, and nobody wakes the commit loop for it.
        CompleteWritten();
    }

    private void CompleteWritten()
    {
        while (_written.TryDequeue(out LogWrite? write))
        {
            LogDurable durable = _log.Complete(write);
            if (durable.Index > _durable)
            {
                _durable = durable.Index;
            }
        }
    }

    public bool IsIdle => _log.IsIdle;

    public bool KeepsTime => true;

    public long DueMilliseconds => IBatchOrder.NeverDue;

    /// <summary>A program that only reads writes nothing after the start, and needs no thread.</summary>
    public bool NeedsSettling => _isUsed && _log.NeedsWatermark;

    public void Settle()
    {
        if (NeedsSettling && _log.HasSpace(0))
        {
            _log.StageWatermark();
            _submit(_log.TakeWrite());
        }
    }

    public bool TryTakeCommitted([NotNullWhen(true)] out Batch? batch)
    {
        if (_proposed.TryPeek(out batch) && batch.Index <= _durable)
        {
            _proposed.Dequeue();
            return true;
        }

        batch = null;
        return false;
    }
}
