namespace Keelson.Raft;

/// <summary>
/// The result of a read index request: the read may run on a state that has applied <paramref name="Index"/>. Null when
/// leadership was lost and the request must be repeated.
/// </summary>
/// <param name="Token">The token that the host gave to the read.</param>
/// <param name="Index">The read index.</param>
internal readonly record struct ReadPermit(long Token, LogIndex? Index);
