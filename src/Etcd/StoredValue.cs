using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>A key with its value and metadata at a certain revision (mvccpb.KeyValue).</summary>
public sealed record StoredValue
{
    public required ReadOnlyMemory<byte> Key { get; init; }

    public ReadOnlyMemory<byte> Value { get; init; }

    public Revision CreateRevision { get; init; }

    public Revision ModRevision { get; init; }

    /// <summary>1 when the key is created, and increased by each change. 0 in the event of a deletion.</summary>
    public long Version { get; init; }

    public LeaseId Lease { get; init; }
}
