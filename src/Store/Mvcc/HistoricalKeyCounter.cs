using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Counts the keys of an interval at an earlier revision, from their current count and the changes since (decision 5).
/// </summary>
/// <remarks>
/// Example: an interval has 100 keys now. Since the requested revision, 3 keys were created and 1 was deleted, so it
/// had 98 keys then. The result is exact: either all changes since then are examined, or none.
/// </remarks>
internal static class HistoricalKeyCounter
{
    /// <summary>
    /// False if a walk over the keys is about as cheap, because there are more changes than keys, or if some changes
    /// are only on disk.
    /// </summary>
    /// <param name="history">The source of the changes.</param>
    /// <param name="view">The state that is read; it contains <paramref name="revision"/>.</param>
    /// <param name="interval">The interval of keys.</param>
    /// <param name="count">The number of keys now, which becomes the number at <paramref name="revision"/>.</param>
    public static bool TryCount(
        HistoryStore history, ReadView view, scoped KeyInterval interval, Revision revision, ref long count)
    {
        if (!RecentChanges.TryFind(history, revision, out RecentChanges changes) || changes.Count > count)
        {
            return false;
        }

        while (changes.TryNext(view.Current, out HistoryFrame change))
        {
            count -= Difference(change, interval);
        }

        return true;
    }

    /// <summary>Only keys that exist get a tombstone, and version 1 means that the key did not exist before.</summary>
    private static int Difference(HistoryFrame change, scoped KeyInterval interval)
    {
        bool isRead = KeyValueView.TryRead(change.KeyValue, out KeyValueView keyValue);
        Invariant.Require(isRead);
        if (!interval.Contains(keyValue.Key))
        {
            return 0;
        }

        return change.IsTombstone ? -1 : keyValue.Version == 1 ? 1 : 0;
    }
}
