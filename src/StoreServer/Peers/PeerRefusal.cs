namespace Keelson.StoreServer.Peers;

/// <summary>Why a connection of another member is refused; the values are on the wire.</summary>
internal enum PeerRefusal
{
    /// <summary>The connection is accepted.</summary>
    None = 0,

    /// <summary>The protocol versions differ.</summary>
    Version = 1,

    /// <summary>The sender belongs to another cluster.</summary>
    Cluster = 2,

    /// <summary>The message was meant for another member: the URL is wrong or now belongs to another member.</summary>
    Receiver = 3,

    /// <summary>The sender has this member's own id, or none.</summary>
    Sender = 4,

    /// <summary>There is no such lane.</summary>
    Lane = 5,

    /// <summary>The sender was removed from the cluster, for ever.</summary>
    Removed = 6,

    /// <summary>The sender has run in another directory before, and so has lost its log.</summary>
    Directory = 7,

    /// <summary>The cluster was founded, restored or forced again, and only one of the two members took part.</summary>
    Generation = 8,

    /// <summary>The two members have committed different entries.</summary>
    Diverged = 9,

    /// <summary>The process has not decided yet who it is.</summary>
    Starting = 10,
}
