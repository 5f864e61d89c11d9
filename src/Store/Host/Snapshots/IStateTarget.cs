using Keelson.Store.Checkpoint;

namespace Keelson.Store.Host.Snapshots;

/// <summary>A store in whose directory another member's state is built.</summary>
internal interface IStateTarget
{
    /// <summary>
    /// Returns the newest checkpoint as the base for a received state and keeps its files until that state is built.
    /// Null without a checkpoint. Any thread.
    /// </summary>
    RootRecord? HoldRoot();

    /// <summary>Called when no state is to be received after all: old files may be deleted again. Any thread.</summary>
    void ReleaseRoot();

    /// <summary>Starts building the state. Dispose of the result before the store.</summary>
    /// <param name="own">The result of <see cref="HoldRoot"/>, to receive only what is newer.</param>
    StateBuild ReceiveState(RootRecord? own = null);
}
