using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Maintenance;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Repair;

/// <summary>
/// Raises a closed store's revision and compacts it there, as a restore does. Clients that have seen writes which the
/// store lacks must then list again. Safe to interrupt.
/// </summary>
internal static class RevisionBump
{
    /// <exception cref="IOException">The log has entries that a store alone cannot apply.</exception>
    public static void Run(IDisk disk, StoreOptions options, long amount, IRandom random)
    {
        using StoreParts parts = StoreParts.Open(new SharedDisk(disk), options, random, trySpill: ReplaySpill.TryWrite);
        StoreState old = parts.State;
        if (old.AppliedIndex != parts.Log.LastIndex)
        {
            throw new IOException(
                $"cannot raise the revision: expected a state as of entry {parts.Log.LastIndex}, found entry "
                + $"{old.AppliedIndex}. Free some disk space, and start with the same flags again");
        }

        var working = new WorkingState(parts.Pages, parts.History, old);
        working.MoveTo(new Revision(old.Revision.Value + amount));
        working.CompactRevision = working.Revision.Value;

        // No request does this, so the log begins anew after it, and members that join get the state.
        RootRecord root = new BulkLoad(parts, working).Save(working.Publish(old.AppliedIndex.Next, old.AppliedTerm));
        StateInstallation.Run(disk, root, parts.Log.HardState, options.LogSegmentBytes, random.Next());
    }
}
