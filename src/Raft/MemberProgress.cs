using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>The leader's knowledge of one member.</summary>
/// <param name="Match">The last entry up to which the member's log is durable and matches.</param>
/// <param name="Next">The next entry to send.</param>
/// <param name="State">How appends are sent.</param>
/// <param name="RecentlyActive">Whether the member sent anything since the last quorum check.</param>
internal sealed record MemberProgress(
    MemberId Member, LogIndex Match, LogIndex Next, ProgressState State, bool RecentlyActive);
