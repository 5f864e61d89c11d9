using Keelson.Base.Identity;
using Keelson.Store.Tree;
using Keelson.Store.Watch;

namespace Keelson.Store.Mvcc;

/// <summary>The state that a read uses: a published one, or the working state within a transaction.</summary>
/// <param name="Keys">The tree of all versions.</param>
/// <param name="Current">The newest revision in it.</param>
/// <param name="CompactRevision">The oldest readable revision.</param>
/// <param name="Before">See <see cref="StoreState.Before"/>.</param>
/// <param name="Ended">See <see cref="StoreState.Ended"/>.</param>
internal readonly record struct ReadView(
    TreeRoot Keys, Revision Current, long CompactRevision, StoreState? Before, EndedLeases? Ended)
{
    /// <summary>Null while a batch is applied, whose outcome must be the same as in earlier releases.</summary>
    private RevisionGap? Skipped { get; init; }

    public static ReadView Of(StoreState state) =>
        new(state.Keys, state.Revision, state.CompactRevision, state.Before, state.Ended) { Skipped = state.Skipped };

    /// <summary>The view whose tree has all versions of a revision.</summary>
    public ReadView At(Revision revision) =>
        Before is not null && revision <= Before.Revision ? Of(Before).At(revision) : this;

    /// <summary>
    /// Checks the revision of a range inside a transaction, where a negative revision is compared like any other (etcd
    /// 3.5 to 3.8: checkRange).
    /// </summary>
    public StoreError CheckInTxn(long requested) =>
        requested < 0 && requested < CompactRevision ? StoreError.Compacted : Resolve(requested, out _);

    /// <summary>Returns the revision to read for the one in a request (0 or less: the newest), or an error.</summary>
    public StoreError Resolve(long requested, out Revision revision)
    {
        revision = requested <= 0 ? Current : new Revision(requested);
        if (revision > Current)
        {
            return StoreError.FutureRevision;
        }

        bool isGone = revision.Value < CompactRevision || Skipped?.Contains(requested) == true;
        return isGone ? StoreError.Compacted : StoreError.None;
    }
}
