using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Changes a member's peer URLs. A learner stays a learner: etcd 3.5 lists it as a voter afterwards, but still does not
/// let it vote.
/// </summary>
internal sealed record MemberUrlChange(MemberId Id, IReadOnlyList<string> PeerUrls) : IMemberChange
{
    public IReadOnlyList<MemberChange> Steps => [];

    /// <summary>
    /// Whether another member may still be recorded at these URLs. Machines that have swapped their addresses could
    /// otherwise never advertise them.
    /// </summary>
    public bool MayShareUrls { get; init; }

    public RpcStatus Validate(MembershipView view)
    {
        IEnumerable<Member> others = view.Roster.Members.Where(member => !MayShareUrls && member.ID != Id.Value);
        return view.Roster.Find(Id) is null ? EtcdErrors.MemberNotFound
            : others.Any(member => member.PeerURLs.Intersect(PeerUrls).Any()) ? EtcdErrors.PeerUrlExists
            : RpcStatus.OK;
    }

    public void WriteTo(ProtoBuffer settings, MemberRoster roster) =>
        MemberRecord.WritePeer(settings, Id, PeerUrls, roster.Find(Id)!.IsLearner);
}
