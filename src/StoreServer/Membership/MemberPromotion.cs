using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>A learner that becomes a voter, once it has almost all of the leader's log.</summary>
internal sealed record MemberPromotion(MemberId Id) : IMemberChange
{
    /// <summary>etcd 3.5, server.go: readyPercent.</summary>
    private const double ReadyRatio = 0.9;

    public IReadOnlyList<MemberChange> Steps => [new MemberChange(ChangeKind.AddVoter, Id)];

    /// <summary>In etcd's order: whether it is in sync comes before whether it is a learner at all.</summary>
    public RpcStatus Validate(MembershipView view)
    {
        if (view.Roster.Find(Id) is not { } member)
        {
            return EtcdErrors.MemberNotFound;
        }

        if (Id != view.Self && view.Leader.MatchOf(Id).Value < view.Leader.Last.Value * ReadyRatio)
        {
            return EtcdErrors.LearnerNotReady;
        }

        RpcStatus quorum = QuorumRules.ValidatePromotion(view);
        return !quorum.IsOK ? quorum : member.IsLearner ? RpcStatus.OK : EtcdErrors.MemberNotLearner;
    }

    public void WriteTo(ProtoBuffer settings, MemberRoster roster) =>
        MemberRecord.WritePeer(settings, Id, roster.Find(Id)!.PeerURLs, isLearner: false);
}
