using Keelson.Base.Identity;
using Keelson.Store.Host.Order;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Requests extra checkpoints while disk space is low. Space freed by compaction and reclaim becomes available only
/// when no root refers to it, and a full store may get no writes that would make a checkpoint due.
/// </summary>
internal sealed class SpaceRecovery(DiskReserve reserve, SegmentMaintenance segments, ApplyLoop apply)
{
    /// <summary>
    /// A tree segment is emptied by one checkpoint and forgotten two later; its file is removed when both roots are
    /// newer.
    /// </summary>
    private const int RootsToFreeSpace = 5;

    /// <summary>
    /// Some reclaim rounds need no checkpoint, so a single one without effect does not end the recovery.
    /// </summary>
    private const int QuietRoundsMax = 3;

    private (Revision Revision, long TrimmedTo, int Passes) _seen;
    private int _rootsLeft;
    private int _quietRounds = QuietRoundsMax;

    /// <summary>True when another checkpoint may free space.</summary>
    /// <param name="passes">Reclaim passes completed.</param>
    public bool WantsRoot(int passes)
    {
        // Once started, recovery continues until nothing more can be freed. Stopping at the threshold would fill the
        // store again with the next writes.
        bool isLow = reserve.IsLow;
        Revision revision = isLow ? apply.State.Revision : _seen.Revision;
        (Revision Revision, long TrimmedTo, int Passes) now = (revision, apply.Trimming.TrimmedTo, passes);
        bool isRecovering = isLow || _quietRounds < QuietRoundsMax;
        if (now != _seen && isRecovering)
        {
            _rootsLeft = RootsToFreeSpace;
        }

        _seen = now;
        _quietRounds = isLow || _rootsLeft > 0 ? 0 : Math.Min(_quietRounds + 1, QuietRoundsMax);
        return _rootsLeft > 0 || (segments.IsOutOfSpace && segments.InUse > 1);
    }

    /// <summary>More roots are to follow soon.</summary>
    public bool IsBusy => _rootsLeft > 0;

    public void RootWritten() => _rootsLeft = Math.Max(0, _rootsLeft - 1);
}
