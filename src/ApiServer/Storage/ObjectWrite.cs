using Keelson.Etcd;

namespace Keelson.ApiServer.Storage;

/// <summary>One conditional write.</summary>
/// <param name="Expected">The key's last modification; 0 if it must not exist.</param>
/// <param name="Value">The new value; null deletes the key.</param>
internal sealed record ObjectWrite(ReadOnlyMemory<byte> Key, Revision Expected, ReadOnlyMemory<byte>? Value)
{
    /// <summary>
    /// Other keys that must be unchanged, such as the object's namespace, and their last modifications.
    /// </summary>
    public IReadOnlyList<(ReadOnlyMemory<byte> Key, Revision Expected)> Guards { get; init; } = [];

    /// <summary>Writes to objects of other kinds in the same transaction: all succeed or none.</summary>
    public IReadOnlyList<ObjectWrite> ExtraWrites { get; init; } = [];

    /// <summary>
    /// The change log's keys for this write. They are left out if the store refuses it because of them.
    /// </summary>
    public IReadOnlyList<PutCommand> Records { get; init; } = [];

    /// <summary>How long the object stays after this write, unless it is written again; zero for no expiry.</summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>Checks everything, but writes nothing.</summary>
    public bool IsDryRun { get; init; }
}
