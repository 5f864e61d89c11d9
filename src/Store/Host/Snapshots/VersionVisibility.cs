using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>Looks up in the tree whether a version is visible at a revision; inside an epoch pin.</summary>
internal readonly ref struct VersionVisibility(VersionReader versions, VisibleVersions scanned, TreeRoot keys)
{
    /// <summary>
    /// Whether the frame's version, a deletion too, is its key's newest at <paramref name="revision"/>.
    /// </summary>
    public bool IsVisible(HistoryFrame frame, Revision revision)
    {
        // Trimming may remove a tombstone during the scan, so those are always looked up.
        if (!frame.IsTombstone && revision == scanned.Revision && scanned.Contains(keys, frame.Revision) is { } known)
        {
            return known;
        }

        // For a tombstone the lookup returns false, but fills the entry.
        versions.TryGet(keys, SnapshotHistory.KeyOf(frame), revision, out VersionEntry newest);
        return newest.Modified == frame.Revision;
    }
}
