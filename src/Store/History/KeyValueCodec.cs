using System.Runtime.CompilerServices;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>
/// Encodes mvccpb.KeyValue as etcd does: fields in order of their numbers, without those that are zero or empty.
/// </summary>
internal static class KeyValueCodec
{
    public const int KeyField = 1;
    public const int CreateRevisionField = 2;
    public const int ModRevisionField = 3;
    public const int VersionField = 4;
    public const int ValueField = 5;
    public const int LeaseField = 6;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Size(in KeyValueView keyValue) =>
        ProtoSize.Bytes(KeyField, keyValue.Key.Length)
        + ProtoSize.Int64(CreateRevisionField, keyValue.CreateRevision.Value)
        + ProtoSize.Int64(ModRevisionField, keyValue.ModRevision.Value)
        + ProtoSize.Int64(VersionField, keyValue.Version)
        + ProtoSize.Bytes(ValueField, keyValue.Value.Length)
        + ProtoSize.Int64(LeaseField, keyValue.Lease.Value);

    /// <summary>Writes exactly <see cref="Size"/> bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Write(in KeyValueView keyValue, Span<byte> destination)
    {
        var writer = new ProtoWriter(destination);
        writer.Bytes(KeyField, keyValue.Key);
        writer.Int64(CreateRevisionField, keyValue.CreateRevision.Value);
        writer.Int64(ModRevisionField, keyValue.ModRevision.Value);
        writer.Int64(VersionField, keyValue.Version);
        writer.Bytes(ValueField, keyValue.Value);
        writer.Int64(LeaseField, keyValue.Lease.Value);
    }

    /// <summary>The size of a tombstone, which has only key and mod_revision.</summary>
    public static int TombstoneSize(int keyLength, Revision modRevision) =>
        ProtoSize.Bytes(KeyField, keyLength) + ProtoSize.Int64(ModRevisionField, modRevision.Value);

    /// <summary>Writes all of a tombstone but the key, and returns the span for the key.</summary>
    public static Span<byte> WriteTombstone(int keyLength, Revision modRevision, Span<byte> destination)
    {
        var writer = new ProtoWriter(destination);
        writer.BeginMessage(KeyField, keyLength);
        Span<byte> rest = destination[writer.Position..];
        new ProtoWriter(rest[keyLength..]).Int64(ModRevisionField, modRevision.Value);
        return rest[..keyLength];
    }
}
