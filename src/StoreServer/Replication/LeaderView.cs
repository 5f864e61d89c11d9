using Keelson.Base.Identity;
using Keelson.Raft;

namespace Keelson.StoreServer.Replication;

/// <summary>The replication progress of all members, as the leader last reported it.</summary>
/// <param name="Last">The end of the leader's log.</param>
internal sealed record LeaderView(LogIndex Last, IReadOnlyList<MemberProgress> Members)
{
    /// <summary>A member's match index; 0 for one that the leader does not replicate to.</summary>
    public LogIndex MatchOf(MemberId member) =>
        Members.FirstOrDefault(each => each.Member == member)?.Match ?? default;
}
