using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// Builds a base on an empty disk, and applies the changes after it as their store did. Its memory is bounded.
/// </summary>
internal sealed class ChainReplay : IDisposable
{
    private readonly IDisk _disk;
    private readonly RestoreOptions _goal;
    private readonly StoreOptions _options;
    private StoreParts _parts;
    private StateBuild? _build;
    private StateMachine? _machine;
    private BulkLoad? _load;
    private bool _hasEnded;

    public ChainReplay(IDisk disk, RestoreOptions goal)
    {
        _disk = new SharedDisk(disk);
        _goal = goal;
        _options = new StoreOptions { Tuning = goal.Tuning }.WithinProcess();
        _parts = StoreParts.CreateWithoutLog(_disk, _options);
        _build = new StateBuild(_parts, _options, static () => true);
    }

    public StoreState State { get; private set; } = StoreState.Empty;

    /// <summary>When the store had <see cref="State"/>.</summary>
    public DateTimeOffset Time { get; private set; }

    public byte[] Attachment { get; private set; } = [];

    /// <inheritdoc cref="MomentChoice.RevisionMin"/>
    public long RevisionMin { get; init; }

    /// <summary>Times count only in the last piece, since the clock may have been wrong before it.</summary>
    public bool IsLastPiece { get; set; }

    /// <summary>Adds the next piece. Returns what is wrong with it, or null.</summary>
    public string? Add(PieceName piece, ReadOnlySpan<byte> plain)
    {
        StoreState before = State;
        foreach (ReadOnlySpan<byte> record in new RepeatedMessages(plain, PieceFiles.RecordField))
        {
            if ((_build is null ? Apply(new BatchRecord(record)) : _build.Add(record)) is { } fault)
            {
                return $"has {fault}";
            }
        }

        // A piece that is wholly after the moment may be days after it.
        if (_build is not null || !ReferenceEquals(before, State))
        {
            foreach (ReadOnlySpan<byte> attachment in new RepeatedMessages(plain, PieceFiles.AttachmentField))
            {
                Attachment = attachment.ToArray();
            }
        }

        _parts.Pages.Evict();
        return piece.Kind == PieceKind.Base ? OpenBase(piece) : null;
    }

    /// <summary>Reads the state that was reached.</summary>
    public StoreSnapshots Finish(Action<double>? written = null)
    {
        _load!.Save(State);
        var readers = new StoreReaders(_parts.Pages, _parts.History, _parts.Epochs, () => State);
        return new StoreSnapshots(_parts, readers, new RevisionPins(new SystemClock()), () => State)
        {
            Written = written,
            BetweenSteps = () =>
            {
                _parts.Pages.Evict();
                _parts.Epochs.Collect();
            },
        };
    }

    public void Dispose()
    {
        _build?.Dispose();
        _parts.Dispose();
    }

    private string? OpenBase(PieceName piece)
    {
        if (_build!.Result is not { } root)
        {
            return "lacks the end of its state";
        }

        var built = StoreParts.OpenRoot(_disk, _options, root);
        Dispose();
        (_build, _parts) = (null, built);
        var working = new WorkingState(_parts.Pages, _parts.History, _parts.State)
        {
            LastRevision = _goal.AtRevision?.Value ?? long.MaxValue,
        };
        _machine = new StateMachine(_parts.Pages, _parts.History, working);
        _machine.LargeDeletions.KeysMin = _parts.Tuning.LargeRequestKeys;
        _load = new BulkLoad(_parts, working);
        using (_parts.Epochs.Enter())
        {
            State = _machine.ReadSettings(_parts.State);
        }

        (Time, _hasEnded) = (piece.Time, working.HasReachedEnd);
        return null;
    }

    private string? Apply(BatchRecord record)
    {
        if (record.Index <= State.AppliedIndex)
        {
            return null;
        }

        _hasEnded |= IsLastPiece && record.Time > _goal.AtTime && State.Revision.Value >= RevisionMin;
        if (_hasEnded)
        {
            return null;
        }

        if (record.Index != State.AppliedIndex.Next)
        {
            return $"entry {record.Index} after entry {State.AppliedIndex}";
        }

        State = _machine!.Apply(record.Index, record.Term, record.Batch, outcomes: null);
        WriteDeletions(_machine);
        _load!.End(State);
        Time = record.Time > _goal.AtTime ? _goal.AtTime.Value : record.Time;
        // The revision may lie within this batch, whose hash is then not reached.
        _hasEnded = State.Revision == _goal.AtRevision;
        return _hasEnded || record.Hash == 0 || record.Hash == State.ChainHash
            ? null
            : $"an entry {record.Index} that leads to another state than it did in its store";
    }

    private void WriteDeletions(StateMachine machine)
    {
        long dueBytes = Math.Min(_parts.LeafBytesDue, _parts.Tuning.CheckpointBytes);
        long savedBytes = machine.LargeDeletions.WrittenBytes;
        while (State.Before is not null)
        {
            State = machine.ReplayDeletions(_parts.Tuning.DeletionStepVersions);
            if (machine.LargeDeletions.WrittenBytes - savedBytes >= dueBytes)
            {
                savedBytes = machine.LargeDeletions.WrittenBytes;
                // No root is written, so half a deletion is a portion like any other.
                _load!.Save(State with { Before = null });
            }
        }
    }
}
