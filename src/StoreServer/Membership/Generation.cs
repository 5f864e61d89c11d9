using System.Buffers.Binary;
using Keelson.Base.Seams;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// One life of a cluster's log, from a founding, a restore or a forced start until the next. Cluster and member IDs
/// follow from flags, as in etcd, so only this tells two such logs apart.
/// </summary>
/// <param name="Id">Random; 0 for <see cref="GenerationKind.Inherited"/>.</param>
/// <param name="Began">Milliseconds since 1970.</param>
/// <param name="Backup">A hash of the restored state, by which members of one restore find each other; else 0.</param>
internal readonly record struct Generation(ulong Id, GenerationKind Kind, long Began, ulong Backup)
{
    public const int Bytes = 4 * sizeof(long);

    public static Generation Begin(GenerationKind kind, ulong backup, TimeProvider time, IRandom random) =>
        new(random.Next() | 1, kind, time.GetUtcNow().ToUnixTimeMilliseconds(), backup);

    public static Generation Read(ReadOnlySpan<byte> bytes) => bytes.Length < Bytes ? default : new(
        BinaryPrimitives.ReadUInt64LittleEndian(bytes),
        (GenerationKind)BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
        BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..]));

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Id);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), (long)Kind);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), Began);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(24), Backup);
        return bytes;
    }

    public bool IsLaterThan(Generation other) => (Began, Id).CompareTo((other.Began, other.Id)) > 0;

    public override string ToString()
    {
        long known = Math.Clamp(Began, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        string time = $"{DateTimeOffset.FromUnixTimeMilliseconds(known):s}Z";
        return Kind switch
        {
            GenerationKind.Founded => $"{Id:x} (founded {time})",
            GenerationKind.Restored => $"{Id:x} (restored {time})",
            GenerationKind.Forced => $"{Id:x} (forced {time})",
            _ => $"{Id:x} (begun by an earlier release, or by etcd)",
        };
    }
}
