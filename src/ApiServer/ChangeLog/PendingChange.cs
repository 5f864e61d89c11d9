using Keelson.Etcd;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>The record of a write that is not committed yet.</summary>
/// <param name="Puts">The puts join the write's transaction; empty if there is no room for them.</param>
internal sealed record PendingChange(ChangeKey Key, IReadOnlyList<PutCommand> Puts)
{
    /// <summary>The whole record, if the transaction has it without its states; else null.</summary>
    public byte[]? Later { get; init; }
}
