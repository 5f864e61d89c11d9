using Keelson.Raft.Messages;

namespace Keelson.StoreServer.Peers;

/// <summary>Which messages take which lane: by kind and never by size, so that a kind keeps its order.</summary>
internal static class PeerLanes
{
    public const int Count = 2;

    /// <summary>
    /// An empty append must not overtake appends with entries: the receiver would lack its previous entry. Forwarded
    /// proposals are just as large, and a leader remembers only a limited number of each process's proposal numbers
    /// (docs/raft.md, Forwarding).
    /// </summary>
    public static PeerLane Of(MessageKind kind) => kind is MessageKind.Append or MessageKind.Snapshot
        or MessageKind.Forward
        ? PeerLane.Bulk
        : PeerLane.Urgent;

    /// <summary>etcd's names of its two streams, which do the same (etcd 3.5, rafthttp/stream.go).</summary>
    public static string NameOf(PeerLane lane) => lane switch
    {
        PeerLane.Bulk => "stream MsgApp v2",
        PeerLane.State => "stream Snapshot",
        PeerLane.Urgent => "stream Message",
        _ => "request",
    };
}
