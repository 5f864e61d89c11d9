using Keelson.Base;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Records the versions of a <see cref="BulkLoad"/>. They come in order of revision, in which nearly each would read
/// and rewrite another leaf of a large tree. So they enter that tree only at the end, in order of key, and each of its
/// leaves is written once.
/// </summary>
/// <remarks>
/// This is an external merge sort (Knuth, The Art of Computer Programming, 5.4.1). Versions wait in a block of
/// memory, which goes to the disk as a <see cref="SortedRun"/> whenever it is full. No call takes long, since a member
/// that sends its state does not wait for ever.
/// </remarks>
internal sealed class VersionSorter : IDisposable
{
    private readonly StoreParts _parts;
    private readonly WorkingState _state;
    private readonly BulkLoad _load;
    private readonly ScratchFile _scratch;
    private readonly PriorityQueue<SortedRun, SortedRun> _runs = new(SortedRun.Order);
    private readonly UnsortedRun _waiting;
    private bool _isMerging;

    public VersionSorter(StoreParts parts, WorkingState state, BulkLoad load)
    {
        _parts = parts;
        _state = state;
        _load = load;
        _scratch = new ScratchFile(parts.Disk);
        _waiting = new UnsortedRun((int)Math.Min(parts.Tuning.SortedBytesMax, parts.Pages.Options.ResidentBytesMax));
    }

    /// <summary>Where keys are attached to their leases; null if the attachments come separately.</summary>
    public LeaseTable? Leases { get; init; }

    public bool IsEmpty => _runs.Count == 0 && _waiting.Count == 0;

    /// <summary>Records a version that is later than all before it. Called inside an epoch pin.</summary>
    public void Add(ReadOnlySpan<byte> key, VersionEntry entry, ReadOnlySpan<byte> value)
    {
        Invariant.Require(!_isMerging);
        _state.AppendHistory(key, entry, value);
        Span<byte> payload = stackalloc byte[VersionEntry.PayloadBytesMax];
        int payloadBytes = entry.WritePayload(payload);
        while (!_waiting.TryAdd(key, entry.Modified, payload[..payloadBytes]))
        {
            Advance(new SortedRun(_scratch.Keep(SortedRun.Encode(_waiting)).GetEnumerator()));
            _waiting.Clear();
        }
    }

    /// <summary>Moves a portion of the waiting versions. The store is complete only when none is left.</summary>
    public void MovePortion()
    {
        using (_parts.Epochs.Enter())
        {
            if (!_isMerging)
            {
                // The last run stays in memory, so a small store needs no scratch file.
                _isMerging = true;
                Advance(new SortedRun(SortedRun.Encode(_waiting).GetEnumerator()));
            }

            while (!_load.IsFull && _runs.TryDequeue(out SortedRun? run, out _))
            {
                Move(run);
                _load.CountChange(run.Key.Length);
                Advance(run);
            }
        }

        if (_runs.Count == 0)
        {
            _waiting.Clear();
            _scratch.Delete();
        }

        _load.End(_state.PublishPart());
    }

    public void Dispose()
    {
        _waiting.Dispose();
        _scratch.Dispose();
    }

    /// <summary>Moves a run to its next version, with which it then waits for its turn.</summary>
    private void Advance(SortedRun run)
    {
        if (run.Next())
        {
            _runs.Enqueue(run, run);
        }
    }

    private void Move(SortedRun run)
    {
        var entry = VersionEntry.Read(run.Revision, run.Payload.Span);
        _state.TryFindNewest(run.Key, records: true, out VersionEntry previous);
        _state.Keys.InsertFound(run.Key, entry.Modified, run.Payload.Span, live: !entry.Tombstone);
        Leases?.Move(run.Key, previous.Lease, entry.Lease);
    }
}
