using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Mvcc;

namespace Keelson.Store;

/// <summary>Options for restoring a backup.</summary>
public sealed record RestoreOptions
{
    /// <summary>A thousand revisions per millisecond for thirty years. A larger number is a typing error.</summary>
    public const long RevisionBumpMax = 1L << 50;

    /// <summary>
    /// Whether to accept a file without a checksum: a copy of etcd's <c>member/snap/db</c>. Damage is then found only
    /// if a page contradicts itself.
    /// </summary>
    public bool SkipChecksum { get; init; }

    /// <summary>
    /// Raises the newest revision by this number and compacts everything before it (etcdutl's --bump-revision with
    /// --mark-compacted). Choose more than the number of writes since the backup. With 0, the store keeps its history,
    /// and its first write raises the revision to a number taken from the clock.
    /// </summary>
    public long RevisionBump { get; init; }

    /// <summary>
    /// Periodically receives the number of restored bytes and the total size of the backup. A continuous backup is
    /// counted twice: as it is replayed, and as the result is restored.
    /// </summary>
    public IProgress<(long Done, long Total)>? Progress { get; init; }

    /// <summary>The moment of a continuous backup to restore; null for its last.</summary>
    public DateTimeOffset? AtTime { get; init; }

    /// <summary>The revision of a continuous backup to restore, in place of <see cref="AtTime"/>.</summary>
    public Revision? AtRevision { get; init; }

    /// <summary>The <see cref="ContinuousBackupOptions.KeyFile"/> of a continuous backup.</summary>
    public string? KeyFile { get; init; }

    /// <summary>The minimum time to live of each restored lease, while its owner still renews it elsewhere.</summary>
    internal long LeaseSecondsMin { get; init; }

    internal EngineTuning Tuning { get; init; } = EngineTuning.Default;

    /// <summary>Null for the system's source.</summary>
    internal IRandom? Random { get; init; }

    /// <summary>A server's Settings request, which becomes part of the state.</summary>
    internal ReadOnlyMemory<byte> Settings { get; init; }

    /// <summary>Makes the changes that came after the backup.</summary>
    internal Action<IRestoredState>? Replay { get; init; }

    /// <summary>
    /// A revision bump does not replace the jump, because an earlier restore may have jumped further.
    /// </summary>
    internal JumpTime Jump { get; init; } = JumpTime.FirstWrite;

    /// <summary>False for a store that begins no generation, and would take its ancestors' marks for its own.</summary>
    internal bool KeepsLineage { get; init; } = true;

    /// <summary>The generation whose directory a member's restore replaces. It counts as an ancestor too.</summary>
    internal IReadOnlyList<LineageMark> Replaced { get; init; } = [];

    /// <summary>
    /// Adds further files to the directory before it gets its name. It is given the backup and its lineage.
    /// </summary>
    internal Action<IDisk, SnapshotFiles.SnapshotReader, IReadOnlyList<LineageMark>>? Finish { get; init; }
}
