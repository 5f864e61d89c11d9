using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Adds a member to the cluster. A future voter begins as a learner until it has the log
/// (<see cref="AutomaticPromotion"/>). Adding a member that is never started therefore does not cost the quorum, as it
/// does in an etcd cluster of one.
/// </summary>
/// <param name="PeerUrls">In ordinal order.</param>
/// <param name="IsLearner">Whether it stays a learner.</param>
internal sealed record MemberAddition(MemberId Id, IReadOnlyList<string> PeerUrls, bool IsLearner) : IMemberChange
{
    public IReadOnlyList<MemberChange> Steps => [new MemberChange(ChangeKind.AddLearner, Id)];

    /// <summary>
    /// The id is a hash of URLs and time, so a member that is removed and added again gets a new one (etcd 3.5).
    /// </summary>
    public static MemberAddition Of(IReadOnlyList<string> peerUrls, bool isLearner, DateTimeOffset now)
    {
        string moment = now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        return new MemberAddition(NodeIdentity.MemberOf(peerUrls, moment), peerUrls, isLearner);
    }

    public RpcStatus Validate(MembershipView view)
    {
        RpcStatus quorum = QuorumRules.ValidateAddition(view, IsLearner);
        MemberRoster roster = view.Roster;
        return !quorum.IsOK ? quorum
            : roster.WasRemoved(Id) ? EtcdErrors.MemberNotFound
            : roster.Find(Id) is not null ? EtcdErrors.MemberExists
            : roster.Members.Any(member => member.PeerURLs.Intersect(PeerUrls).Any()) ? EtcdErrors.PeerUrlExists
            : IsLearner && roster.Members.Count(member => member.IsLearner) >= view.LearnersMax
                ? EtcdErrors.TooManyLearners
            : RpcStatus.OK;
    }

    public void WriteTo(ProtoBuffer settings, MemberRoster roster) =>
        MemberRecord.WritePeer(settings, Id, PeerUrls, IsLearner);
}
