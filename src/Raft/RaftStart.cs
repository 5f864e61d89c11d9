using Keelson.Raft.Log;
using Keelson.Raft.Membership;

namespace Keelson.Raft;

/// <summary>The state from which a member starts or restarts.</summary>
/// <param name="HardState">The last term and vote.</param>
/// <param name="Base">The entry before the first one in the log.</param>
/// <param name="Configuration">The configuration as of <paramref name="Base"/>.</param>
/// <param name="Applied">The last entry in the member's durable state, at or after <paramref name="Base"/>.</param>
/// <param name="Tail">The durable entries after <paramref name="Base"/>, in order.</param>
internal sealed record RaftStart(
    HardState HardState, EntryId Base, Configuration Configuration, LogIndex Applied, IEnumerable<Entry> Tail);
