using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Checks;

/// <summary>Checks whether a directory holds writes from before it was opened. Read-only.</summary>
internal static class EarlierWrites
{
    /// <summary>The index that stands for a backup's compacted entries, in both roots of a restored store.</summary>
    private static readonly LogIndex Restored = new(1);

    /// <summary>Whether a store has written to this disk. One that was restored and never used has not.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    /// <exception cref="StoreVersionException">A newer program wrote the store.</exception>
    public static bool ExistIn(IDisk disk)
    {
        IReadOnlyList<RootRecord> roots = RootSlots.Read(disk);
        LogIndex newest = roots.Count == 0 ? default : roots[0].State.AppliedIndex;
        LogIndex older = roots.Count == 0 ? default : roots[^1].State.AppliedIndex;
        LogIndex first = roots.Count == 2 && newest == Restored ? older : default;
        var scan = new LogScan(disk, new LogRecoveryPoint(newest, older, Incarnation: 0));
        // Damage is left to the start that follows, which reports it in more detail.
        return newest > first || (scan.Run() is null && scan.Tail.Index > first);
    }
}
