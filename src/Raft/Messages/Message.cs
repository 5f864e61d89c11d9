using Keelson.Raft.Log;
using Keelson.Raft.Membership;

namespace Keelson.Raft.Messages;

/// <summary>A message between two members. Its kind determines which properties are used.</summary>
internal sealed record Message
{
    public required MessageKind Kind { get; init; }

    public required MemberId From { get; init; }

    public required MemberId To { get; init; }

    /// <summary>The sender's term; in a pre-vote, the term that the sender would begin.</summary>
    public required Term Term { get; init; }

    /// <summary>
    /// Append: the entry before the first one in the message. Votes: the candidate's last entry. Snapshot: the last
    /// entry that it contains.
    /// </summary>
    public EntryId Previous { get; init; }

    /// <summary>The entries of an append. A forward has one, of which only the payload is used.</summary>
    public IReadOnlyList<Entry> Entries { get; init; } = [];

    /// <summary>The highest commit index that the sender knows.</summary>
    public LogIndex Commit { get; init; }

    /// <summary>
    /// AppendResponse: the last matching entry, or the rejected one. ReadIndexResponse: the read index.
    /// </summary>
    public LogIndex Index { get; init; }

    public bool Rejected { get; init; }

    /// <summary>
    /// AppendResponse, rejected: the last entry where the logs may match. ForwardRefused: the term of the proposal.
    /// </summary>
    public EntryId Hint { get; init; }

    /// <summary>
    /// Heartbeats: the number of the leader's round, or 0 if no read waits for it. ReadIndex: the requester's token.
    /// Forward and ForwardRefused: the number of the proposal.
    /// </summary>
    public long Round { get; init; }

    /// <summary>
    /// Forward and ForwardRefused: the random number of the process that made the proposal. StateHash: the hash.
    /// Otherwise 0.
    /// </summary>
    public ulong Incarnation { get; init; }

    /// <summary>
    /// Votes: the leader has transferred its leadership, so the receiver may vote although it still hears from that
    /// leader.
    /// </summary>
    public bool Forced { get; init; }

    /// <summary>Snapshot: the configuration as of its last entry.</summary>
    public Configuration? Configuration { get; init; }

    /// <summary>
    /// Append: it only tells the commit index, and needs no response unless it is rejected. It travels as the mark
    /// <see cref="Forced"/>, which has no other meaning in an append.
    /// </summary>
    internal bool IsCommitNotice
    {
        get => Forced;
        init => Forced = value;
    }
}
