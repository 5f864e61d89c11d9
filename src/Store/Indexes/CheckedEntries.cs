using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// The entries that an index should have at one moment: the stored ones, corrected for the stale items. They are given
/// without the index's prefix.
/// </summary>
/// <param name="moment">With its stale items.</param>
internal readonly struct CheckedEntries(DeclaredIndex index, QueryMoment moment)
{
    private readonly Bytes _prefix = index.Layout.EntriesOf(moment.Index.Number);

    public async ValueTask<(List<Bytes> Entries, bool HasMore)> ListAsync(
        QueryRange range, int limit, CancellationToken cancellation)
    {
        Correction? correction = Correct(range);
        (List<Bytes> entries, bool hasMore, _) = await PointReads.ListAsync(
            index.Store, range.Below(_prefix), limit + (long)(correction?.Stored.Count ?? 0), moment.Revision,
            cancellation);
        for (int at = 0; at < entries.Count; at++)
        {
            entries[at] = new Bytes(entries[at].Memory[_prefix.Length..]);
        }

        if (correction is null)
        {
            return (entries, hasMore);
        }

        entries = [.. entries.Except(correction.Stored).Concat(correction.Wanted).Order(range.Order)];
        return ([.. entries.Take(limit)], hasMore || entries.Count > limit);
    }

    public async ValueTask<long> CountAsync(QueryRange range, CancellationToken cancellation)
    {
        var query = new RangeQuery { Keys = range.Below(_prefix).Keys, Revision = moment.Revision, CountOnly = true };
        long count = (await LatestReads.RangeAsync(index.Store, query, new StoreCaller(cancellation))).Count;
        return Correct(range) is { } by ? count - by.Stored.Count + by.Wanted.Count : count;
    }

    /// <summary>Null if the range has no entry of a stale item, and should have none.</summary>
    private Correction? Correct(QueryRange range)
    {
        (IReadOnlyCollection<StaleItem> stale, int number) = (moment.Stale!, moment.Index.Number);
        return stale.Count == 0 ? null : Correct(range, stale, number);
    }

    private static Correction? Correct(QueryRange range, IReadOnlyCollection<StaleItem> stale, int number)
    {
        List<Bytes> EntriesOf(Func<StaleItem, Bytes[]> keys) =>
            [.. stale.SelectMany(keys, static (item, key) => IndexLayout.Concat(key, item.Name)).Where(range.Contains)];

        var correction =
            new Correction(EntriesOf(item => item.StoredIn(number)), EntriesOf(item => item.WantedIn(number)));
        return correction.Stored.Count + correction.Wanted.Count == 0 ? null : correction;
    }

    /// <param name="Stored">The entries that the stale items have.</param>
    /// <param name="Wanted">Those that they should have.</param>
    private sealed record Correction(List<Bytes> Stored, List<Bytes> Wanted);
}
