namespace Keelson.Chaos.Checking;

/// <summary>What is known of the revisions in the headers of a server's watch responses.</summary>
internal enum HeaderRule
{
    None,

    /// <summary>
    /// No header is older than an event that was sent. etcd promises no more: it gives a watch that catches up the
    /// store's revision, but an older one once that watch was blocked (moveVictims in watchable_store.go).
    /// </summary>
    CoverEvents,

    /// <summary>In addition, no header is older than the one before it.</summary>
    NeverFall,
}
