using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Order;

/// <summary>
/// How much log a start would have to replay: everything since the last complete checkpoint. The state machine counts
/// from the root that the store started from, so entries replayed at the start are included. Any thread.
/// </summary>
internal sealed class ReplayBacklog(StoreParts parts, SegmentMaintenance segments)
{
    /// <summary>The replay tail never exceeds this many times the size that makes a checkpoint due.</summary>
    public const int TailsMax = 4;

    private readonly EngineTuning _tuning = parts.Tuning;
    private readonly StateMachine _machine = parts.Machine;
    private long _requestsAtCheckpoint;
    private long _bytesAtCheckpoint;
    private long _deletionBytesAtCheckpoint;
    private long _savedLeafBytes = parts.SpilledLeafBytes;
    private long _savedDeletionBytes = parts.SpilledDeletionBytes;

    /// <summary>Whether another checkpoint is due. A replay that had to spill is too long to repeat.</summary>
    public bool IsDue => Checkpoints >= 1 || DeletionsSince(Volatile.Read(ref _deletionBytesAtCheckpoint)) >= 1
        || (parts.HasSpilledInReplay && Volatile.Read(ref _requestsAtCheckpoint) == 0);

    /// <summary>
    /// The backlog in units of what makes a checkpoint due: at 1 a checkpoint starts, at <see cref="TailsMax"/> writes
    /// wait for it.
    /// </summary>
    public double Checkpoints => Math.Max(Math.Max(Replay, Leaves), segments.FullInUse / _tuning.LogSegmentsDue);

    /// <summary>
    /// The changed leaves, in the same units. In a large tree each random write changes another leaf, which is many
    /// times as large as the write, and stays in memory until the checkpoint.
    /// </summary>
    public double Leaves =>
        (double)(_machine.CopiedLeafBytes - Volatile.Read(ref _savedLeafBytes)) / parts.LeafBytesDue;

    /// <summary>
    /// What large deletions have written since the last spill, in the same units. It delays them, and no other write.
    /// </summary>
    public double Deletions => DeletionsSince(Volatile.Read(ref _savedDeletionBytes));

    private double Replay => Math.Max(
        (double)(_machine.AppliedRequests - Volatile.Read(ref _requestsAtCheckpoint)) / _tuning.CheckpointRequests,
        (double)(_machine.AppliedBytes - Volatile.Read(ref _bytesAtCheckpoint)) / _tuning.CheckpointBytes);

    /// <summary>Records a durable checkpoint, with the counts at its start.</summary>
    public void Checkpointed(long appliedRequests, long appliedBytes, long copiedLeafBytes, long deletionBytes)
    {
        Spilled(copiedLeafBytes, deletionBytes);
        Volatile.Write(ref _deletionBytesAtCheckpoint, deletionBytes);
        Volatile.Write(ref _requestsAtCheckpoint, appliedRequests);
        Volatile.Write(ref _bytesAtCheckpoint, appliedBytes);
    }

    /// <summary>Records a spill, with the counts at its start. It frees memory, but shortens no replay.</summary>
    public void Spilled(long copiedLeafBytes, long deletionBytes)
    {
        Volatile.Write(ref _savedLeafBytes, copiedLeafBytes);
        Volatile.Write(ref _savedDeletionBytes, deletionBytes);
    }

    /// <summary>Records that a spill had no room. Deletions go on in memory until the next one is due.</summary>
    public void SkippedSpill(long deletionBytes) => Volatile.Write(ref _savedDeletionBytes, deletionBytes);

    /// <summary>About half of these bytes may be history, whose limit does not grow with the tree's cache.</summary>
    private double DeletionsSince(long bytes) =>
        (_machine.LargeDeletions.WrittenBytes - bytes) / Math.Min(parts.LeafBytesDue, 2.0 * _tuning.CheckpointBytes);
}
