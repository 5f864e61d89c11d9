namespace Keelson.Raft;

/// <summary>
/// The result of a proposal. After all results but <see cref="Appended"/> and <see cref="Forwarded"/>, it will
/// certainly never be applied.
/// </summary>
public enum ProposalResult
{
    /// <summary>The entry is in the leader's log. If it is committed, it is handed out later.</summary>
    Appended,

    /// <summary>
    /// The proposal is on its way to the leader. It may be refused, or handed out when it is committed, or lost without
    /// notice.
    /// </summary>
    Forwarded,

    NotLeader,

    /// <summary>The term in which it was made is over.</summary>
    TermIsOver,

    /// <summary>The leadership is being transferred.</summary>
    Transferring,

    /// <summary>Too many bytes are waiting to be committed.</summary>
    TooMuch,

    /// <summary>
    /// A configuration change is in progress, or the leader has not committed an entry of its term yet.
    /// </summary>
    ConfigurationPending,

    /// <summary>The change would leave no voter, or change nothing.</summary>
    ConfigurationInvalid,
}
