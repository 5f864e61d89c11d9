using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The members that were left out of a forced new cluster. They are removed permanently, so that one that turns out to
/// be alive is refused (etcd 3.5, raft.go: createConfChangeEnts).
/// </summary>
internal sealed record LostMembers : IMemberChange
{
    public IReadOnlyList<MemberChange> Steps => [];

    public RpcStatus Validate(MembershipView view) =>
        view.Roster.Lost.Any() ? RpcStatus.OK : EtcdErrors.MemberNotFound;

    public void WriteTo(ProtoBuffer settings, MemberRoster roster)
    {
        foreach (Member member in roster.Lost)
        {
            MemberRecord.WriteDismissed(settings, member);
        }

        // A learner that was forced is the only voter now.
        foreach (Member member in roster.Members.Except(roster.Lost).Where(static member => member.IsLearner))
        {
            MemberRecord.WritePeer(settings, new MemberId(member.ID), member.PeerURLs, isLearner: false);
        }
    }
}
