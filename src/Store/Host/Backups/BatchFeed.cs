using Keelson.Base.Codec;
using Keelson.Base.Seams;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// The batches that a store has applied and its backup still lacks. The store never waits: if too many gather, the
/// oldest are dropped, and that gap needs a new base. Any thread.
/// </summary>
/// <param name="wake">Called when a piece is complete, or there is a gap.</param>
internal sealed class BatchFeed(IClock clock, int pieceBytes, long bytesMax, Action wake) : IBatchObserver
{
    private readonly Lock _lock = new();
    private readonly Queue<PendingChanges> _complete = new();
    private ProtoBuffer _open = new();
    private long _openAfter;
    private long? _openSince;
    private PendingChanges? _taken;
    private long _completeBytes;
    private long _totalBytes;
    private (long Index, ulong Hash) _opened;
    private (long Index, long Revision, ulong Hash, DateTimeOffset Time) _last;

    /// <summary>The entries up to this one are neither here nor known to be in the backup.</summary>
    private long _gapEnd;

    private long? _gapSince;
    private long? _lastWriteIndex;

    /// <summary>The bytes of all pieces so far.</summary>
    public long TotalBytes => Volatile.Read(ref _totalBytes);

    /// <summary>The entry that the next base must include; null if there is no gap.</summary>
    public long? GapEnd
    {
        get
        {
            lock (_lock)
            {
                return _gapSince is null ? null : _gapEnd;
            }
        }
    }

    /// <inheritdoc cref="ContinuousBackupStatus.Lag"/>
    public TimeSpan Lag
    {
        get
        {
            lock (_lock)
            {
                long now = clock.MonotonicMilliseconds;
                IEnumerable<long?> times = _complete.Select(static changes => changes.WaitingSince);
                return times.Concat([_gapSince, _taken?.WaitingSince, _openSince]).Min() is { } oldest
                    ? TimeSpan.FromMilliseconds(Math.Max(1, now - oldest))
                    : TimeSpan.Zero;
            }
        }
    }

    public void Opened(StoreState state)
    {
        lock (_lock)
        {
            Complete();
            AddGap(Math.Max(_last.Index, state.AppliedIndex.Value), clock.MonotonicMilliseconds);
            _last = (state.AppliedIndex.Value, state.Revision.Value, state.ChainHash, default);
            _opened = (_last.Index, _last.Hash);
            _openAfter = _last.Index;
        }
    }

    public void Applied(ReadOnlySpan<byte> batch, StoreState state)
    {
        DateTimeOffset now = clock.Now;
        lock (_lock)
        {
            if (state.Revision.Value != _last.Revision || HasWrites(batch))
            {
                _openSince ??= clock.MonotonicMilliseconds;
                _lastWriteIndex = state.AppliedIndex.Value;
            }

            _last = (state.AppliedIndex.Value, state.Revision.Value, BatchRecord.HashOf(state), now);
            BatchRecord.Write(_open, batch, state, now);
            if (_open.Length >= pieceBytes)
            {
                Complete();
                wake();
            }
        }
    }

    /// <summary>Completes a piece, unless the store has been idle.</summary>
    /// <param name="isLast">Completes it all the same, so that the next start finds no gap.</param>
    public void Cut(bool isLast)
    {
        lock (_lock)
        {
            if (_openSince is not null || isLast)
            {
                Complete();
            }
        }
    }

    /// <summary>The complete pieces that have no attachment yet.</summary>
    public PendingChanges[] ListUnattached()
    {
        lock (_lock)
        {
            return [.. _complete.Where(static changes => changes.Attachment is null)];
        }
    }

    /// <summary>The oldest piece with its attachment, and the same one again until <see cref="Release"/>.</summary>
    public PendingChanges? Take()
    {
        lock (_lock)
        {
            if (_taken is null && _complete.TryPeek(out PendingChanges? oldest) && oldest.Attachment is not null)
            {
                _taken = Dequeue();
            }

            return _taken;
        }
    }

    public void Release()
    {
        lock (_lock)
        {
            _taken!.Records.Release();
            _taken = null;
        }
    }

    /// <summary>The backup cannot be restored up to an entry, and has lacked writes for some time.</summary>
    public void ReportGap(long end, TimeSpan age)
    {
        lock (_lock)
        {
            AddGap(end, clock.MonotonicMilliseconds - Math.Max(0, (long)age.TotalMilliseconds));
        }
    }

    /// <summary>The backup can be restored up to an entry.</summary>
    public void ReportRestorable(long index)
    {
        lock (_lock)
        {
            if (index >= _gapEnd)
            {
                _gapSince = null;
            }
        }
    }

    public bool HasWritesAfter(PieceName moment)
    {
        lock (_lock)
        {
            return _last.Revision > moment.Revision || _lastWriteIndex > moment.Index;
        }
    }

    /// <summary>Whether a moment is known not to be in this store's past, as after its disk was set back.</summary>
    public bool Contradicts(PieceName moment)
    {
        lock (_lock)
        {
            ulong own = FindHash(moment.Index);
            return moment.Index > _last.Index || moment.Revision > _last.Revision
                || (own != 0 && moment.Hash != 0 && own != moment.Hash);
        }
    }

    /// <summary>The passing of time and the renewals of leases can wait for the next write.</summary>
    private static bool HasWrites(ReadOnlySpan<byte> batch)
    {
        var reader = new BatchReader(batch);
        while (reader.Next())
        {
            // A transaction that has changed something has also changed the revision.
            if (reader.Kind is not (RequestKind.LeaseKeepAlive or RequestKind.Txn))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>0 if it is not known.</summary>
    private ulong FindHash(long index)
    {
        ProtoBuffer piece = _complete.FirstOrDefault(changes => changes.Name.Index >= index)?.Records ?? _open;
        foreach (ReadOnlySpan<byte> bytes in new RepeatedMessages(piece.Written, PieceFiles.RecordField))
        {
            var record = new BatchRecord(bytes);
            if (record.Index.Value == index)
            {
                return record.Hash;
            }
        }

        return _opened.Index == index ? _opened.Hash : 0;
    }

    private void Complete()
    {
        if (_open.Length == 0)
        {
            return;
        }

        while (_complete.Count > 0 && _completeBytes + _open.Length > bytesMax)
        {
            PendingChanges dropped = Dequeue();
            dropped.Records.Release();
            AddGap(dropped.Name.Index, dropped.WaitingSince ?? clock.MonotonicMilliseconds);
        }

        var name = new PieceName(_last.Index, _last.Time, _last.Revision, _last.Hash) { Number = _openAfter };
        _complete.Enqueue(new PendingChanges(name, _open, _openSince));
        _completeBytes += _open.Length;
        _totalBytes += _open.Length;
        (_open, _openAfter, _openSince) = (new ProtoBuffer(), _last.Index, null);
    }

    private PendingChanges Dequeue()
    {
        PendingChanges oldest = _complete.Dequeue();
        _completeBytes -= oldest.Records.Length;
        return oldest;
    }

    private void AddGap(long end, long since)
    {
        _gapEnd = Math.Max(_gapEnd, end);
        _gapSince = Math.Min(_gapSince ?? since, since);
        wake();
    }
}
