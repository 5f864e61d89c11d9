namespace Keelson.StoreServer.Peers;

/// <summary>
/// The kinds of connections from one member to another. They are separate so that a heartbeat never waits behind
/// megabytes (decision 7). The values are on the wire.
/// </summary>
internal enum PeerLane
{
    /// <summary>Votes, heartbeats, reads and responses: small, and useless if they are late.</summary>
    Urgent = 1,

    /// <summary>Appends and forwarded proposals, each kind in its order.</summary>
    Bulk = 2,

    /// <summary>
    /// State transfers to a member that is too far behind for the log; opened only when one is needed.
    /// </summary>
    State = 3,

    /// <summary>
    /// A single request and its response; also accepted from non-members, which ask for the member list before they
    /// join.
    /// </summary>
    Request = 4,
}
