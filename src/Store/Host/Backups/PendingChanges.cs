using Keelson.Base.Codec;

namespace Keelson.Store.Host.Backups;

/// <summary>Consecutive batches that wait to become one piece.</summary>
/// <param name="WaitingSince">When the first write among them came, by the monotonic clock; null without one.</param>
internal sealed record PendingChanges(PieceName Name, ProtoBuffer Records, long? WaitingSince)
{
    /// <summary>The owner's attachment soon after the last batch, however much later the piece is written.</summary>
    public byte[]? Attachment { get; set; }
}
