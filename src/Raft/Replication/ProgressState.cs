namespace Keelson.Raft.Replication;

/// <summary>How a leader sends appends to one follower.</summary>
public enum ProgressState
{
    /// <summary>The matching index is unknown: one append at a time.</summary>
    Probe,

    /// <summary>Appends are pipelined up to the in-flight limit.</summary>
    Replicate,

    /// <summary>The follower needs compacted entries: nothing is sent until it has installed a snapshot.</summary>
    Snapshot,
}
