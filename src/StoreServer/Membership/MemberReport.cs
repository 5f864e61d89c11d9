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

    /// <summary>
    /// The IDs of the clusters that the members' flags would found on empty disks. After a change of members, or a
    /// restore with a new token, these are not <see cref="Cluster"/>.
    /// </summary>
    public IReadOnlyList<ClusterId> Foundable { get; init; } = [];

    /// <summary>The IDs in the <see cref="Store.Mvcc.Lineage"/> of the member's state.</summary>
    public IReadOnlyList<ulong> Lineage { get; init; } = [];

    /// <summary>
    /// Whether a person has forced or restored this member at its present address, and it has not started beside a
    /// working cluster that expects a member there. A member that has joined is no successor.
    /// </summary>
    public bool IsSuccessor { get; init; }

    /// <summary>How long ago this process first knew a leader; null if it has known none.</summary>
    public TimeSpan? SinceFirstLeader { get; init; }

    /// <summary>
    /// How long ago a restored successor listened for its former cluster at a restart. Null at its first start, which a
    /// person has just asked for, and for other members.
    /// </summary>
    public TimeSpan? SinceRestart { get; init; }

    /// <summary>After this long, a founded cluster is in use, and is no longer taken for a false start.</summary>
    public static TimeSpan Youth => TimeSpan.FromDays(1);

    public IEnumerable<Member> Voters => Members.Where(static member => !member.IsLearner);

    public bool IsUndecided => Cluster.Value == 0;

    public bool SharesGeneration(MemberReport other) =>
        Cluster == other.Cluster && Generation.Id == other.Generation.Id;

    /// <summary>Whether its cluster works. A majority without a leader is only in the middle of an election.</summary>
    /// <param name="heard">The members that have responded, including this one.</param>
    public bool WorksWith(IEnumerable<MemberReport> heard) =>
        HasLeader || 2 * heard.Count(SharesGeneration) > Voters.Count();

    /// <summary>Whether this member's generation was restored or forced from the other's, directly or not.</summary>
    public bool DescendsFrom(MemberReport other) => Generation.Id != 0 && !SharesGeneration(other)
        && (other.Generation.Id == 0 ? other.Lineage.Any(Lineage.Contains) : Lineage.Contains(other.Generation.Id));

    /// <summary>Whether the cluster has a member at one of these URLs that may have voted or acknowledged.</summary>
    public bool HasRunAt(IEnumerable<string> urls) => FindAt(urls) is { } member && HasRun(member.ID);

    /// <summary>Whether only the flags of the cluster's founding have put a member into its list.</summary>
    public bool IsUnusedFounder(ulong member) => Founders.Contains(new MemberId(member)) && !HasRun(member);

    /// <summary>Whether this cluster's members have run with flags that found a cluster with this ID.</summary>
    public bool HasFlagsOf(ClusterId founded) => founded == Cluster || Foundable.Contains(founded);

    public Member? FindAt(IEnumerable<string> urls) =>
        Members.FirstOrDefault(member => PeerUrls.Overlap(member.PeerURLs, urls));

    /// <summary>Whether a member may have voted or acknowledged, in another directory than the given one.</summary>
    public bool HasRun(ulong member, ulong? directory = null) =>
        Members.Any(each => each.ID == member && QuorumRules.IsStarted(each))
        || Directories.Any(each => each.Member.Value == member && each.Directory != directory);
}
