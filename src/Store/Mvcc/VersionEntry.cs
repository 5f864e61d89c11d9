using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.History;

namespace Keelson.Store.Mvcc;

/// <summary>
/// What the tree stores of one version of a key: everything but the value, so that compares, puts and deletions rarely
/// read the history. The revision is part of the entry's position in the tree, and the rest is its payload
/// (docs/formats/root.md).
/// </summary>
/// <param name="Modified">The change that wrote this version. The history finds its KeyValue by this revision.</param>
/// <param name="CreateRevision">The main revision of the key's creation; 0 for a tombstone.</param>
/// <param name="Version">1 for a new key; 0 for a tombstone.</param>
/// <param name="Lease">The lease that the key is attached to; 0 for none.</param>
/// <param name="ValueLength">The length of the value in bytes.</param>
/// <param name="Tombstone">Whether this change deleted the key.</param>
internal readonly record struct VersionEntry(
    ChangeRevision Modified, long CreateRevision, long Version, LeaseId Lease, int ValueLength, bool Tombstone)
{
    /// <summary>Flags and value length, create distance, version, lease.</summary>
    public const int PayloadBytesMax = 4 * ProtoSize.VarintBytesMax;

    public static VersionEntry DeletedBy(ChangeRevision change) => new(change, 0, 0, default, 0, Tombstone: true);

    /// <summary>Creates the entry for a KeyValue from elsewhere; false if no store can have written it.</summary>
    public static bool TryOf(ChangeRevision change, bool isTombstone, in KeyValueView keyValue, out VersionEntry entry)
    {
        entry = isTombstone
            ? DeletedBy(change)
            : new VersionEntry(
                change,
                keyValue.CreateRevision.Value,
                keyValue.Version,
                keyValue.Lease,
                keyValue.Value.Length,
                Tombstone: false);
        return !keyValue.Key.IsEmpty && change.Revision > Revision.First && change.Sub is >= 0 and < int.MaxValue
            && (isTombstone || (keyValue.ModRevision == change.Revision
                && keyValue.CreateRevision > Revision.First
                && keyValue.CreateRevision <= keyValue.ModRevision
                && keyValue.Version >= 1));
    }

    /// <summary>
    /// The KeyValue of this version; of a tombstone only key and mod_revision are set, as in etcd's events.
    /// </summary>
    public KeyValueView ToKeyValue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => new()
    {
        Key = key,
        CreateRevision = new Revision(CreateRevision),
        ModRevision = Modified.Revision,
        Version = Version,
        Value = value,
        Lease = Lease,
    };

    /// <summary>The size of this version's encoded KeyValue, for a key of the given length.</summary>
    public int KeyValueBytes(int keyLength) =>
        KeyValueCodec.Size(ToKeyValue(default, default))
        + ProtoSize.Bytes(KeyValueCodec.KeyField, keyLength)
        + ProtoSize.Bytes(KeyValueCodec.ValueField, ValueLength);

    /// <summary>A copy for the embedding API, whose key and value share one array.</summary>
    public KeyValue Copy(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        byte[] bytes = GC.AllocateUninitializedArray<byte>(key.Length + value.Length);
        key.CopyTo(bytes);
        value.CopyTo(bytes.AsSpan(key.Length));
        return new KeyValue
        {
            Key = new Bytes(bytes.AsMemory(0, key.Length)),
            Value = new Bytes(bytes.AsMemory(key.Length)),
            CreateRevision = new Revision(CreateRevision),
            ModRevision = Modified.Revision,
            Version = Version,
            Lease = Lease,
        };
    }

    /// <summary>The value within this version's encoded KeyValue: only the lease may follow it.</summary>
    /// <exception cref="StoreDamageException">The history has another KeyValue than the tree expects.</exception>
    public ReadOnlySpan<byte> ValueIn(ReadOnlySpan<byte> keyValue, int keyLength)
    {
        int expected = KeyValueBytes(keyLength);
        int end = expected - ProtoSize.Int64(KeyValueCodec.LeaseField, Lease.Value);
        return keyValue.Length == expected
            ? keyValue[(end - ValueLength)..end]
            : throw HistoryDamage.WrongLength(Modified, expected, keyValue.Length);
    }

    /// <summary>Writes the payload and returns its length in bytes.</summary>
    public int WritePayload(Span<byte> destination)
    {
        var writer = new ProtoWriter(destination);
        writer.Varint(((ulong)ValueLength << 1) | (Tombstone ? 1UL : 0UL));
        if (!Tombstone)
        {
            // The distance to the creation is usually a shorter number than the revision.
            writer.Varint((ulong)(Modified.Main - CreateRevision));
            writer.Varint((ulong)Version);
            if (Lease.Value != 0)
            {
                writer.Varint(unchecked((ulong)Lease.Value));
            }
        }

        return writer.Position;
    }

    public static VersionEntry Read(ChangeRevision modified, ReadOnlySpan<byte> payload)
    {
        ulong head = ReadVarint(ref payload);
        if ((head & 1) != 0)
        {
            return DeletedBy(modified);
        }

        long create = modified.Main - (long)ReadVarint(ref payload);
        long version = (long)ReadVarint(ref payload);
        long lease = payload.IsEmpty ? 0 : unchecked((long)ReadVarint(ref payload));
        return new VersionEntry(modified, create, version, new LeaseId(lease), (int)(head >> 1), Tombstone: false);
    }

    private static ulong ReadVarint(ref ReadOnlySpan<byte> bytes)
    {
        ulong value = 0;
        int position = 0;
        byte part;
        do
        {
            part = bytes[position];
            value |= (ulong)(part & 0x7F) << (7 * position);
            position++;
        }
        while (part >= 0x80);
        bytes = bytes[position..];
        return value;
    }
}
