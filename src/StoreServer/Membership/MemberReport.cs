using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>What a process at a peer URL tells about itself and its cluster.</summary>
internal sealed record MemberReport
{
    /// <summary>0 while the process has not decided who it is.</summary>
    public ClusterId Cluster { get; init; }

    /// <summary>A random number while the process has not decided who it is.</summary>
    public MemberId Self { get; init; }

    public Generation Generation { get; init; }

    /// <summary>The members, as of the entry <see cref="Seen"/>.</summary>
    public IReadOnlyList<Member> Members { get; init; } = [];

    public LogIndex Seen { get; init; }

    /// <summary>The first voters, if this member is one.</summary>
    public IReadOnlyList<MemberId> Founders { get; init; } = [];

    /// <summary>The <see cref="DirectoryIds"/> of the members that this one has worked with.</summary>
    public IReadOnlyList<(MemberId Member, ulong Directory)> Directories { get; init; } = [];

    /// <summary>All former members.</summary>
    public IReadOnlyList<MemberId> Removed { get; init; } = [];

    /// <summary>The former members that are known to have been removed on purpose, and not replaced.</summary>
    public IReadOnlyList<MemberId> Dismissed { get; init; } = [];

    public CommittedTerms Committed { get; init; } = CommittedTerms.None;

    /// <summary>
    /// Whether a leader of its generation has given the member an entry. Until then, all can be undone.
    /// </summary>
    public bool HasEntries { get; init; }

    public bool HasLeader { get; init; }

    /// <summary>Whether a majority has just confirmed that this member leads.</summary>
    public bool Leads { get; init; }

    /// <summary>Whether the generation began less than <see cref="Youth"/> ago.</summary>
    public bool IsYoung { get; init; }

    /// <summary>Whether the process has entries, or has had some.</summary>
    public bool HasPast { get; init; }

    /// <summary>Whether the process runs a release without generations, which reports only its members.</summary>
    public bool IsOfEarlierRelease { get; init; }

    /// <summary>For this long, a founded cluster gives way even to a member that has no majority.</summary>
    public static TimeSpan Youth => TimeSpan.FromDays(1);

    public bool IsUndecided => Cluster.Value == 0;

    public bool SharesGeneration(MemberReport other) =>
        Cluster == other.Cluster && Generation.Id == other.Generation.Id;

    public Member? FindAt(IEnumerable<string> urls) =>
        Members.FirstOrDefault(member => PeerUrls.Overlap(member.PeerURLs, urls));

    /// <summary>Whether a member may have voted or acknowledged, in another directory than the given one.</summary>
    public bool HasRun(ulong member, ulong? directory = null) =>
        Members.Any(each => each.ID == member && QuorumRules.IsStarted(each))
        || Directories.Any(each => each.Member.Value == member && each.Directory != directory);
}
