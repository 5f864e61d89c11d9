using Keelson.Base.Identity;

namespace Keelson.Store.SnapshotFiles;

/// <summary>
/// Decides which versions etcd's HashKV covers (etcd 3.5.16, kvHasher). Above the compact revision, it covers all
/// versions up to the hash revision. At or below it, it covers no deletion, and of each key only the version that is
/// visible at the <em>hash</em> revision. The hash is therefore the same before and after the compaction has removed
/// old versions.
/// </summary>
/// <param name="HashRevision">The revision that is hashed, which is the current one if the caller gave none.</param>
/// <param name="CompactRevision">The compact revision; -1 if there is none.</param>
/// <param name="AnyLive">
/// Whether any key exists at the hash revision. If none does, etcd takes its empty list of versions to keep for "no
/// compaction". It then covers what the compaction left, except deletions at the compact revision, which 3.5.15
/// removed.
/// </param>
internal readonly record struct HashKVRule(Revision HashRevision, Revision CompactRevision, bool AnyLive)
{
    /// <summary>
    /// At or below the compact revision, only versions that are visible at this revision are covered.
    /// </summary>
    public Revision VisibleAt => AnyLive ? HashRevision : CompactRevision;

    /// <param name="isTombstone">Whether it is a deletion.</param>
    /// <param name="next">The main revision of the key's next version; null if there is none.</param>
    public bool Includes(ChangeRevision revision, bool isTombstone, Revision? next) =>
        Includes(revision, isTombstone, isVisible: next is null || next > VisibleAt);

    /// <param name="isTombstone">Whether it is a deletion.</param>
    /// <param name="isVisible">
    /// Whether it is the newest version of its key at <see cref="VisibleAt"/>. It matters only for puts at or below the
    /// compact revision.
    /// </param>
    public bool Includes(ChangeRevision revision, bool isTombstone, bool isVisible)
    {
        if (revision.Revision > HashRevision)
        {
            return false;
        }

        if (revision.Revision > CompactRevision)
        {
            return true;
        }

        return !isTombstone && isVisible;
    }
}
