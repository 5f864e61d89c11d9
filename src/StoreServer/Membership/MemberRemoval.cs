using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>Removes a member permanently.</summary>
internal sealed record MemberRemoval(MemberId Id) : IMemberChange
{
    public IReadOnlyList<MemberChange> Steps => [new MemberChange(ChangeKind.Remove, Id)];

    public RpcStatus Validate(MembershipView view)
    {
        RpcStatus quorum = QuorumRules.ValidateRemoval(view, Id);
        return !quorum.IsOK ? quorum
            : view.Roster.Find(Id) is null ? EtcdErrors.MemberNotFound
            : RpcStatus.OK;
    }

    public void WriteTo(ProtoBuffer settings, MemberRoster roster) =>
        MemberRecord.WriteDismissed(settings, roster.Find(Id)!);
}
