namespace Keelson.Raft.Messages;

/// <summary>The kinds of messages between members; the values are on the wire.</summary>
public enum MessageKind
{
    /// <summary>No message.</summary>
    None = 0,

    /// <summary>
    /// Asks whether the receiver would vote for the sender, without any effect on the receiver (Raft dissertation,
    /// section 9.6).
    /// </summary>
    PreVote = 1,
    PreVoteResponse = 2,
    Vote = 3,
    VoteResponse = 4,

    /// <summary>The entries after <see cref="Message.Previous"/>, and the commit index.</summary>
    Append = 5,
    AppendResponse = 6,

    /// <summary>Announces the leader; the response repeats <see cref="Message.Round"/>.</summary>
    Heartbeat = 7,
    HeartbeatResponse = 8,

    /// <summary>
    /// The receiver needs compacted entries, so it must fetch the whole state over another connection.
    /// </summary>
    Snapshot = 9,

    /// <summary>
    /// Tells the receiver to campaign at once, because the leadership is transferred to it (dissertation, section
    /// 3.10).
    /// </summary>
    TimeoutNow = 10,

    /// <summary>Requests a read index from the leader (section 6.4).</summary>
    ReadIndex = 11,
    ReadIndexResponse = 12,

    /// <summary>A proposal for the leader of the term, with a number from the process that made it.</summary>
    Forward = 13,

    /// <summary>The proposal with this number will never be applied.</summary>
    ForwardRefused = 14,

    /// <summary>
    /// A message between hosts, which consensus ignores: the hash of the sender's state after
    /// <see cref="Message.Index"/>. If <see cref="Message.Rejected"/> is set, it is the majority's hash and differs
    /// from the receiver's.
    /// </summary>
    StateHash = 15,
    StateHashResponse = 16,
}
