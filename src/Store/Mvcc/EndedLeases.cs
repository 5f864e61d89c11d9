using Keelson.Base.Identity;

namespace Keelson.Store.Mvcc;

/// <summary>
/// The leases whose keys are deleted although the tree does not have all tombstones yet (<see cref="EndedLease"/>).
/// Immutable, and part of each state that has such keys.
/// </summary>
internal sealed class EndedLeases((LeaseId Id, long Revision)[] leases)
{
    /// <summary>Whether the key with this newest version was deleted with its lease.</summary>
    public bool Have(VersionEntry newest)
    {
        foreach ((LeaseId id, long revision) in leases)
        {
            if (Has(id, revision, newest))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether the key was deleted with this lease, which ended at this revision. A later lease may have the same id.
    /// </summary>
    public static bool Has(LeaseId id, long revision, VersionEntry newest) =>
        newest.Lease == id && newest.Modified.Main < revision;
}
