using Keelson.Raft.Log;

namespace Keelson.Raft.Tests.Cluster;

/// <summary>Lets tests write indexes, members and runs of entries as plain numbers.</summary>
internal static class Numbers
{
    /// <summary>The size of each entry that <see cref="Appends"/> and <see cref="ScriptedMember"/> make.</summary>
    public const int EntryBytes = 25;

    public static LogIndex At(long index) => new(index);

    public static MemberId Member(int number) => TestCluster.Id(number);

    public static MemberId[] Members(params int[] numbers) => [.. numbers.Select(Member)];

    public static Entry[] Entries(int first, int last, long term = 1) =>
        [.. Enumerable.Range(first, last - first + 1).Select(index => Appends.Entry(index, term))];

    public static long[] Indexes(IEnumerable<Entry> entries) => [.. entries.Select(entry => entry.Index.Value)];
}
