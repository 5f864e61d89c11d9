using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>The current and removed members, as of one published state.</summary>
/// <param name="Seen">The state includes this entry, and possibly later ones.</param>
/// <param name="Members">
/// In ascending order of their ids; empty before the cluster has recorded its initial members.
/// </param>
/// <param name="Removed">Removed members, which can never return, with their last peer URLs.</param>
/// <param name="Configuration">Raft's configuration; null while it is the initial one.</param>
internal sealed record MemberRoster(
    LogIndex Seen,
    IReadOnlyList<Member> Members,
    IReadOnlyList<Member> Removed,
    ConfigurationSetting? Configuration)
{
    /// <summary>The version that all members support.</summary>
    public string ClusterVersion { get; init; } = Options.EtcdVersion.Cluster;

    /// <summary>The version that the cluster goes back to; null unless a downgrade is enabled.</summary>
    public string? DowngradeTarget { get; init; }

    /// <inheritdoc cref="MemberReport.Dismissed"/>
    public IReadOnlyList<MemberId> Dismissed { get; init; } = [];

    /// <summary>Where the latest terms began.</summary>
    public IReadOnlyList<TermStart> Terms { get; init; } = [];

    /// <inheritdoc cref="MemberReport.Foundable"/>
    public IReadOnlyList<ClusterId> Foundable { get; init; } = [];

    /// <summary>The marks of this generation and of its ancestors.</summary>
    public IReadOnlyList<LineageMark> Lineage { get; init; } = [];

    public static MemberRoster Empty { get; } = new(default, [], [], null);

    /// <summary>The members that vote, or will once they have the log.</summary>
    public IEnumerable<Member> Voters => Members.Where(member => !member.IsLearner);

    /// <summary>The members that have reported that their disk has only its reserve left.</summary>
    public IReadOnlyList<MemberId> LowDisks { get; init; } = [];

    /// <summary>The masters and arbiters that keep lost writes which nobody has acknowledged.</summary>
    public IReadOnlyList<MemberId> LossKeepers { get; init; } = [];

    /// <summary>The members that lead only when they must.</summary>
    public IReadOnlyList<MemberId> Arbiters { get; init; } = [];

    /// <summary>Whether the cluster could go on without the members whose disks are low.</summary>
    public bool HasMajorityRoom => LowDisks.Count == 0
        || 2 * Voters.Count(voter => !LowDisks.Contains(new MemberId(voter.ID))) > Voters.Count();

    /// <summary>Whether the cluster could go on if one more member's disk were low.</summary>
    public bool HasMajorityRoomWithout(MemberId member) =>
        2 * Voters.Count(voter => voter.ID != member.Value && !LowDisks.Contains(new MemberId(voter.ID)))
        > Voters.Count();

    /// <summary>
    /// Whether a member takes a request that stores something. Its disk's reserve is for the deletions that the cluster
    /// needs once no majority has room, so the request may use it only if the others have room without that member.
    /// </summary>
    /// <param name="fits">Whether the request fits that member's disk beside the reserve.</param>
    public bool AdmitsGrowth(MemberId member, bool fits) => fits ? HasMajorityRoom : HasMajorityRoomWithout(member);

    /// <summary>The members as a backup lists them.</summary>
    public BackupMember[] ToBackupMembers() =>
    [
        .. from each in Members
           select new BackupMember(new MemberId(each.ID), each.Name, each.PeerURLs, each.ClientURLs),
    ];

    public Member? Find(MemberId id) => Members.FirstOrDefault(member => member.ID == id.Value);

    /// <summary>
    /// Members that are not in Raft's configuration. This happens only after a forced new cluster; otherwise one entry
    /// changes both.
    /// </summary>
    public IEnumerable<Member> Lost => Configuration is null
        ? []
        : Members.Where(member => !IsInConfiguration(new MemberId(member.ID)));

    public bool WasRemoved(MemberId id) => Removed.Any(member => member.ID == id.Value);

    /// <summary>
    /// Whether the member was removed and is no longer needed: during the change it may still have to vote.
    /// </summary>
    public bool IsGone(MemberId id) => WasRemoved(id) && !IsInConfiguration(id);

    /// <summary>All members that this member may have to talk to.</summary>
    public IEnumerable<Member> Connected =>
        Members.Concat(Removed.Where(member => IsInConfiguration(new MemberId(member.ID))));

    private bool IsInConfiguration(MemberId id) => Configuration?.Configuration.Contains(id) == true;

    public static MemberRoster Read(StoreEngine engine)
    {
        // Read the index first, so that the settings are never older than it.
        LogIndex seen = engine.State.AppliedIndex;
        return MemberRecord.ToRoster(seen, engine.Readers.ReadSettings(MemberRecord.ReadSettings));
    }
}
