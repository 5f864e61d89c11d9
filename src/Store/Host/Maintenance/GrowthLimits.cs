using Keelson.Store.Host.Order;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Decides when a checkpoint is due, from the memory, the disk space and the log that a start would replay. Any thread.
/// </summary>
/// <param name="tail">What a start would replay.</param>
internal sealed class GrowthLimits(StoreParts parts, DiskReserve reserve, ReplayBacklog tail)
{
    /// <summary>With little disk space left, dirty pages are limited to this fraction of it.</summary>
    private const int FreeDivisor = 4;

    private volatile bool _wasCheckpointRefused;

    public DiskReserve Reserve => reserve;

    public ReplayBacklog Backlog => tail;

    /// <summary>Whether enough was written since the last checkpoint for another one.</summary>
    public bool IsCheckpointDue => tail.IsDue || !MayTrim;

    /// <summary>
    /// False while changed leaves take so much memory that committed batches must wait for a checkpoint. Delaying
    /// proposals is not enough, since a follower's batches come from the leader. A low disk may have no room for the
    /// checkpoint, so nothing waits then.
    /// </summary>
    public bool MayApply => tail.Leaves < ReplayBacklog.TailsMax || LacksSpace;

    /// <summary>
    /// False while there are too many dirty pages; trimming would add more, so it waits for a checkpoint.
    /// </summary>
    public bool MayTrim => parts.Pages.DirtyBytes < DirtyBytesMax;

    /// <summary>Whether a large deletion has written so much that a checkpoint cannot wait for its end.</summary>
    public bool IsSpillDue => tail.Deletions >= 1;

    /// <summary>
    /// False while a large deletion is a whole spill ahead of the disk. On a low disk it goes on in memory, since
    /// batches, watches and backups wait for its end.
    /// </summary>
    public bool MayDelete => tail.Deletions < 2 || LacksSpace;

    /// <summary>Whether the last checkpoint met a full disk. One with a quota may still report free space.</summary>
    public bool WasCheckpointRefused
    {
        get => _wasCheckpointRefused;
        set => _wasCheckpointRefused = value;
    }

    private bool LacksSpace => WasCheckpointRefused || reserve.AvailableBytes < 0;

    private long CacheBytesMax => parts.Pages.Options.ResidentBytesMax;

    private long DirtyBytesMax =>
        reserve.IsLow ? Math.Min(CacheBytesMax, reserve.FreeBytes / FreeDivisor) : CacheBytesMax;
}
