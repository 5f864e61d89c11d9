namespace Keelson.StoreServer.Peers;

/// <summary>
/// The kinds of requests between members; the values are on the wire. The messages are those of etcd's Cluster service.
/// </summary>
internal enum PeerRequestKind
{
    /// <summary>Returns the member list. It is also accepted from non-members, which need it to join.</summary>
    MemberList = 1,

    /// <summary>Sent to the leader, like the next three.</summary>
    MemberAdd = 2,

    MemberRemove = 3,

    MemberUpdate = 4,

    MemberPromote = 5,

    /// <summary>For any member: the hash of its revision history. The messages are those of etcd's HashKV.</summary>
    HistoryHash = 6,

    /// <summary>For a member that waits to take over etcd's files: where the log in them ends.</summary>
    EtcdPosition = 7,

    /// <summary>For any member: the hash that it remembers of a revision, in the messages of etcd's HashKV.</summary>
    RecentHash = 8,

    /// <summary>For the leader: the sender takes the place of the member that a MemberRemoveRequest names.</summary>
    MemberReplace = 9,

    /// <summary>For the leader, from a member whose disk is late: etcd's LeaseKeepAlive.</summary>
    LeaseKeepAlive = 10,

    /// <summary>For the master or arbiter around a member, from any peer: a path, as text.</summary>
    Machine = 11,
}
