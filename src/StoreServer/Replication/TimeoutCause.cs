namespace Keelson.StoreServer.Replication;

/// <summary>The likely reason why a proposal timed out.</summary>
internal enum TimeoutCause
{
    /// <summary>No reason is known.</summary>
    Unknown = 0,

    /// <summary>There was no leader during the whole request.</summary>
    NoLeader,

    /// <summary>A new leader was elected shortly after the request began.</summary>
    LeaderFailure,

    /// <summary>The leader was disconnected from its quorum for some of the time.</summary>
    ConnectionLost,
}
