using Keelson.Base.Codec;
using Keelson.Raft.Membership;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// A membership change. The leader validates it and appends it without anything in between: the member list and the
/// voters change in one log entry.
/// </summary>
internal interface IMemberChange
{
    /// <summary>The resulting changes of Raft's configuration; empty if there are none.</summary>
    IReadOnlyList<MemberChange> Steps { get; }

    /// <summary>OK, or etcd's error for why the change is refused.</summary>
    RpcStatus Validate(MembershipView view);

    /// <summary>Adds the resulting member records to a Settings request.</summary>
    void WriteTo(ProtoBuffer settings, MemberRoster roster);
}
