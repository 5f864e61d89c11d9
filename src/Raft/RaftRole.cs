namespace Keelson.Raft;

/// <summary>The role of a member in its term.</summary>
public enum RaftRole
{
    Follower,

    /// <summary>Checks whether it could win before it starts an election (dissertation, section 9.6).</summary>
    PreCandidate,
    Candidate,
    Leader,
}
