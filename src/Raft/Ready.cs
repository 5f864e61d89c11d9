using Keelson.Raft.Log;
using Keelson.Raft.Messages;

namespace Keelson.Raft;

/// <summary>The work that the host must do now. Each item is handed out once.</summary>
/// <remarks>
/// The host makes <see cref="Snapshot"/>, <see cref="HardState"/> and <see cref="Entries"/> durable in this order, as
/// one write after all earlier ones, and then calls <see cref="RaftCore.Persisted"/> with <see cref="Write"/>. It can
/// send <see cref="Messages"/> at once: messages that must wait for the write are in a later <see cref="Ready"/>.
/// </remarks>
internal sealed record Ready
{
    /// <summary>The number of the write; 0 if there is nothing to make durable.</summary>
    public long Write { get; init; }

    /// <summary>A state to install before the entries, completely or not at all.</summary>
    public SnapshotPoint? Snapshot { get; init; }

    public HardState? HardState { get; init; }

    /// <summary>Entries to write. They replace everything in the log from the first one's index on.</summary>
    public IReadOnlyList<Entry> Entries { get; init; } = [];

    public IReadOnlyList<Message> Messages { get; init; } = [];

    /// <summary>Committed entries to apply in order. They are durable on this member.</summary>
    public IReadOnlyList<Entry> Committed { get; init; } = [];

    public IReadOnlyList<ReadPermit> Reads { get; init; } = [];

    /// <summary>
    /// Proposals that other members have forwarded to this leader. The host proposes each once and in its own term, or
    /// refuses it (<see cref="RaftCore.RefuseForwarded"/>).
    /// </summary>
    public IReadOnlyList<ForwardedProposal> Forwarded { get; init; } = [];

    /// <summary>
    /// Proposals that this member or an earlier process of it has forwarded, and that will never be applied.
    /// </summary>
    public IReadOnlyList<RefusedProposal> Refused { get; init; } = [];

    /// <summary>
    /// Durable entries that have left memory and are needed again. The host reads them from its log while everything
    /// else continues, and answers each range once with <see cref="RaftCore.Recalled"/>.
    /// </summary>
    public IReadOnlyList<EntryRange> Recalls { get; init; } = [];
}
