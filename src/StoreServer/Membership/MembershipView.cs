using Keelson.Base.Identity;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>The data on which a leader validates a membership change.</summary>
/// <param name="Roster">All members, as of the newest state.</param>
/// <param name="Leader">The replication progress of the others.</param>
internal sealed record MembershipView(MemberId Self, MemberRoster Roster, LeaderView Leader)
{
    /// <summary>etcd's --strict-reconfig-check: nothing that would cost the quorum.</summary>
    public required bool IsStrict { get; init; }

    /// <summary>etcd's --max-learners.</summary>
    public required long LearnersMax { get; init; }

    /// <summary>
    /// For how long the leader has been connected with a member without a break; null when it is not.
    /// </summary>
    public required Func<MemberId, TimeSpan?> ConnectedFor { get; init; }
}
