namespace Keelson.Raft.Log;

/// <summary>
/// The part of Raft's persistent state that is not the log (Raft paper, figure 2). It is durable before a vote is
/// answered.
/// </summary>
internal readonly record struct HardState(Term Term, MemberId Vote);
