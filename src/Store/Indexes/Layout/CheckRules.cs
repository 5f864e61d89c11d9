using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>What a program remembers of a check.</summary>
/// <param name="Through">No item was stale at <paramref name="Revision"/> that had not changed since this one.</param>
internal readonly record struct CheckMemory(IndexId Index, Revision Revision, Revision Through);

/// <summary>Which items a check has to examine.</summary>
/// <param name="After">Those that have changed after this revision.</param>
/// <param name="BuildsOnLast">
/// If so, also those that the last check found stale. If not, also those that some program could not read.
/// </param>
internal readonly record struct CheckScope(Revision After, bool BuildsOnLast);

/// <summary>Chooses what to check before an index is used (decision 43). Pure.</summary>
/// <remarks>
/// A restore may undo what a program has checked and repaired, but it takes the mark in the store back too. So the mark
/// always counts, and the program's own memory only while the history is known to go on from it.
/// </remarks>
internal static class CheckRules
{
    /// <summary>The store learns how far an index is checked once it is this far behind, for the next start.</summary>
    public const int RevisionsUnmarked = 1024;

    /// <summary>Or once a program has written this many items, since a revision may have many.</summary>
    public const int ItemsUnmarked = 4 * RevisionsUnmarked;

    /// <summary>Whether a check that another caller has made also answers this one.</summary>
    /// <param name="wasKnown">
    /// Whether it had ended before the state was read. If it is ahead all the same, the store was restored.
    /// </param>
    /// <param name="goesOn">
    /// As in <see cref="Choose"/>. Otherwise a restored etcd may have reached the same revision with other writes.
    /// </param>
    public static bool Serves(CheckMemory check, bool wasKnown, bool goesOn, IndexState state) =>
        check.Index == state.Id
        && (wasKnown ? goesOn && check.Revision == state.Revision : check.Revision >= state.Revision);

    /// <param name="last">Null before the first check.</param>
    /// <param name="goesOn">Whether the store's history is known to continue that of the last check.</param>
    public static CheckScope Choose(IndexState state, CheckMemory? last, bool goesOn) =>
        goesOn && last is { } known && Precedes(known, state) && known.Revision >= state.Through
            ? new CheckScope(known.Revision, BuildsOnLast: true)
            : new CheckScope(state.Through, BuildsOnLast: false);

    /// <summary>
    /// For a read of an earlier revision: no item is stale there that has not changed since the result.
    /// </summary>
    /// <param name="state">At that revision.</param>
    /// <param name="checks">Those of an unbroken history.</param>
    public static Revision Recall(IndexState state, IEnumerable<CheckMemory> checks) =>
        checks.Where(check => Precedes(check, state)).Select(static check => check.Through).Append(state.Through).Max();

    /// <param name="hasWorked">Whether the checks have examined many items, which a mark spares the next start.</param>
    public static bool IsMarkDue(IndexState state, bool hasWorked) =>
        hasWorked || state.Revision - state.Through >= RevisionsUnmarked;

    private static bool Precedes(CheckMemory check, IndexState state) =>
        check.Index == state.Id && check.Revision <= state.Revision;
}
