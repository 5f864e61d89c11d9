using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Records the initial members in the replicated state. The first leader does it once, so that it cannot undo a later
/// change (etcd writes them as the first log entries).
/// </summary>
internal sealed record FirstMembers(IReadOnlyList<InitialMember> Members) : IMemberChange
{
    public IReadOnlyList<MemberChange> Steps => [];

    public RpcStatus Validate(MembershipView view) =>
        view.Roster.Members.Count == 0 ? RpcStatus.OK : EtcdErrors.MemberExists;

    public void WriteTo(ProtoBuffer settings, MemberRoster roster)
    {
        foreach (InitialMember member in Members)
        {
            MemberRecord.WritePeer(settings, member.Id, member.PeerUrls, isLearner: false);
        }
    }
}
