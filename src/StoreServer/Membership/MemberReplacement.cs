using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Puts a new member in the place of one that has lost its log, in one entry. The old one's majority must commit it
/// without that member, so every acknowledged write survives. Like any added member, the new one votes only once it has
/// caught up.
/// </summary>
internal sealed record MemberReplacement(MemberId Old, MemberId New) : IMemberChange
{
    public static RpcStatus IsAlive { get; } = new(
        StatusCode.FailedPrecondition,
        "the member still runs, or the leader does not reach this process at its address");

    public static RpcStatus IsOff { get; } = new(StatusCode.FailedPrecondition, "the leader replaces no members");

    public IReadOnlyList<MemberChange> Steps => [new(ChangeKind.Remove, Old), new(ChangeKind.AddLearner, New)];

    public RpcStatus Validate(MembershipView view)
    {
        if (view.Roster.Find(Old) is null)
        {
            return EtcdErrors.MemberNotFound;
        }

        if (view.Roster.Find(New) is not null || view.Roster.WasRemoved(New))
        {
            return EtcdErrors.MemberExists;
        }

        return Old == view.Self || view.ConnectedFor(Old) is not null ? IsAlive : RpcStatus.OK;
    }

    public void WriteTo(ProtoBuffer settings, MemberRoster roster)
    {
        Member old = roster.Find(Old)!;
        MemberRecord.WriteRemoved(settings, old);
        MemberRecord.WritePeer(settings, New, old.PeerURLs, old.IsLearner);
    }
}
