using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>Promotes a member that was added as a voter, once it has caught up with the log.</summary>
internal sealed record AutomaticPromotion(MemberId Id) : IMemberChange
{
    public IReadOnlyList<MemberChange> Steps => [new MemberChange(ChangeKind.AddVoter, Id)];

    public RpcStatus Validate(MembershipView view) =>
        view.Roster.Find(Id) is { IsLearner: false } ? RpcStatus.OK : EtcdErrors.MemberNotFound;

    public void WriteTo(ProtoBuffer settings, MemberRoster roster)
    {
        // The state has listed it as a voter since it was added.
    }
}
