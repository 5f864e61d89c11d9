using Keelson.Base.Identity;

namespace Keelson.Etcd;

public sealed record PutCommand(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)
{
    /// <summary>The lease to which the key is attached. 0 detaches the key from its present lease.</summary>
    public LeaseId Lease { get; init; }

    public bool ReturnPrevious { get; init; }
}
