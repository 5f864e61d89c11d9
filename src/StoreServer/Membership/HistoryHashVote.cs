using Keelson.Base.Identity;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Decides which members have a corrupt revision history. The majority's hash counts as correct; without a majority,
/// the alarm names member 0 (etcd 3.6, etcdserver/corrupt.go: CompareCompactHashes).
/// </summary>
internal static class HistoryHashVote
{
    /// <param name="reports">The first is that of the member that started the comparison.</param>
    /// <param name="members">The number of members, including those that did not respond.</param>
    public static IReadOnlyList<MemberId> FindCorrupt(IReadOnlyList<HistoryReport> reports, int members)
    {
        HistoryReport[] readable = [.. reports.Where(static report => report.Hash is not null)];
        IGrouping<uint?, HistoryReport>[] groups =
        [
            .. readable.Where(report => report.CompactRevision == readable[0].CompactRevision)
                .GroupBy(static report => report.Hash)
                .OrderByDescending(static group => group.Count()),
        ];
        if (groups.Length > 1 && groups[0].Count() <= members / 2)
        {
            return [default];
        }

        return
        [
            .. groups.Skip(1).SelectMany(static group => group).Concat(reports.Except(readable))
                .Select(static report => report.Member),
        ];
    }
}
