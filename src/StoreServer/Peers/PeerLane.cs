namespace Keelson.StoreServer.Peers;

/// <summary>
/// The connections from one member to another, so that a heartbeat never waits behind megabytes (decision 7), and
/// those for a single request; the values are on the wire.
/// </summary>
internal enum PeerLane
{
    /// <summary>Votes, heartbeats, reads, answers: small, and late is as good as lost.</summary>
    Urgent = 1,

    /// <summary>Appends and forwarded proposals, each kind in its order.</summary>
    Bulk = 2,

    /// <summary>A state for a member that the log does not reach any more; only while there is one to send.</summary>
    State = 3,

    /// <summary>
    /// A single request and its response; also accepted from non-members, which ask for the member list before they
    /// join.
    /// </summary>
    Request = 4,
}
