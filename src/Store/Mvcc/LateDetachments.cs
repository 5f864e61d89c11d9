using Keelson.Base.Identity;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Detaches the keys of large deletions from their leases between batches: a million keys may have as many leases. Code
/// that needs the keys of one lease calls <see cref="Detach"/> first.
/// </summary>
internal sealed class LateDetachments(WorkingState state, PageStore pages)
{
    private readonly List<LateDetachment> _open = [];

    /// <summary>Whether leases of the working state may have keys that are deleted.</summary>
    public bool AreOpen => _open.Count > 0;

    /// <summary>The keys of an interval were deleted.</summary>
    public void Add(scoped KeyInterval interval)
    {
        if (!state.LeaseKeys.Root.IsEmpty)
        {
            _open.Add(new LateDetachment(state, pages, interval));
        }
    }

    /// <summary>Detaches all deleted keys from a lease.</summary>
    public void Detach(LeaseId id)
    {
        foreach (LateDetachment detachment in _open)
        {
            detachment.Detach(id);
        }
    }

    /// <summary>Detaches the deleted keys among the next ones. Returns how many it examined.</summary>
    public int Step(int keysMax)
    {
        int keys = _open[0].Step(keysMax);
        if (_open[0].IsDone)
        {
            _open.RemoveAt(0);
        }

        return keys;
    }
}
