using Keelson.Store.History;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Maintenance;

/// <summary>The state that a checkpoint saves, pinned until it is written.</summary>
/// <param name="HistoryPosition">The end of the history in that state.</param>
/// <param name="Tree">Its pages, pinned.</param>
internal sealed record CheckpointStart(StoreState State, HistoryPosition HistoryPosition, TreeCheckpoint Tree)
{
    /// <summary>Requests applied so far, as the state machine counts them.</summary>
    public required long AppliedRequests { get; init; }

    /// <inheritdoc cref="StateMachine.AppliedBytes"/>
    public required long AppliedBytes { get; init; }

    /// <inheritdoc cref="StateMachine.CopiedLeafBytes"/>
    public required long CopiedLeafBytes { get; init; }

    /// <inheritdoc cref="LargeDeletions.WrittenBytes"/>
    public required long DeletionBytes { get; init; }

    /// <summary>Whether no root can describe the state, because a large deletion is partly written.</summary>
    public bool IsSpill => State.Before is not null;
}
