using Keelson.Base.Identity;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Reads a snapshot as an etcd backup: a bbolt file followed by its SHA-256 (docs/formats/backup.md). Writes continue
/// meanwhile. One thread at a time.
/// </summary>
internal sealed class BackupStream : IDisposable
{
    private readonly Snapshot _snapshot;
    private readonly BoltWriter _writer;

    /// <summary>
    /// Takes ownership of the snapshot. Calculates the size of the file first, which reads the whole history once.
    /// </summary>
    /// <exception cref="StoreException">Compacted: a step took too long. Stopped.</exception>
    public BackupStream(
        Snapshot snapshot, IReadOnlyList<BackupMember> members, Func<BackupState, BackupState>? adapt = null)
    {
        _snapshot = snapshot;
        try
        {
            var small = new LeaseAndAlarmReader(snapshot);
            var state = new BackupState
            {
                CompactRevision = new Revision(snapshot.State.CompactRevision),
                ConsistentIndex = snapshot.State.AppliedIndex,
                Term = snapshot.State.AppliedTerm,
                Members = members,
                Leases = small.ReadLeases(),
                Alarms = small.ReadAlarms(),
                Users = UserTransfer.Read(snapshot),
                Lineage = Lineage.Encode(Lineage.Find(snapshot.ReadSettings(Lineage.Prefix))),
                JumpClock = snapshot.State.JumpClock,
                Skipped = snapshot.State.Skipped?.After(snapshot.State.CompactRevision)?.Encode() ?? [],
            };
            state = adapt?.Invoke(state) ?? state;
            _writer = new BoltWriter(new BackupSource(state, () => SnapshotHistory.KeptByCompaction(snapshot)));
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }

    /// <summary>The revision that is backed up.</summary>
    public Revision Revision => _snapshot.State.Revision;

    /// <summary>The remaining bytes; before the first read, the size of the whole backup.</summary>
    public long RemainingBytes => _writer.RemainingBytes;

    /// <summary>Fills <paramref name="destination"/>. Returns fewer bytes only at the end, and then 0.</summary>
    /// <exception cref="StoreException">Compacted: a step took too long. Stopped.</exception>
    public int Read(Span<byte> destination) => _writer.Read(destination);

    public void Dispose()
    {
        _writer.Dispose();
        _snapshot.Dispose();
    }
}
