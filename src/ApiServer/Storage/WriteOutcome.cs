using Keelson.Etcd;

namespace Keelson.ApiServer.Storage;

/// <summary>The result of a conditional write.</summary>
/// <param name="Succeeded">Whether the conditions held.</param>
/// <param name="Revision">The write's revision, if it happened.</param>
/// <param name="Current">The key's present value if the write did not happen; null if the key does not exist.</param>
internal sealed record WriteOutcome(bool Succeeded, Revision Revision, StoredValue? Current)
{
    /// <summary>The write was stored without its <see cref="ObjectWrite.Records"/>.</summary>
    public bool LacksRecords { get; init; }
}
