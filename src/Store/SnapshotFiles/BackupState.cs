using Keelson.Base.Identity;

namespace Keelson.Store.SnapshotFiles;

/// <summary>Everything in a backup but the versions of keys.</summary>
internal sealed record BackupState
{
    /// <summary>The compact revision; -1 if nothing was compacted.</summary>
    public required Revision CompactRevision { get; init; }

    /// <summary>The index of the last log entry that is applied in the backup.</summary>
    public required LogIndex ConsistentIndex { get; init; }

    public required Term Term { get; init; }

    public required IReadOnlyList<BackupMember> Members { get; init; }

    public IReadOnlyList<SnapshotLease> Leases { get; init; } = [];

    public IReadOnlyList<SnapshotAlarm> Alarms { get; init; } = [];

    /// <summary>False for the schema of etcd 3.5, which has none.</summary>
    public bool HasStorageVersion { get; init; } = true;

    public BackupUsers Users { get; init; } = BackupUsers.None;

    /// <summary>The encoded marks of the generations from which the state descends.</summary>
    public byte[] Lineage { get; init; } = [];

    /// <summary>The clock's value at the latest jump of the revision; null if the store was never restored.</summary>
    public long? JumpClock { get; init; }

    /// <summary>The encoded ranges of revisions that jumps have skipped, and that are not compacted.</summary>
    public byte[] Skipped { get; init; } = [];
}
