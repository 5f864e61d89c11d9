using System.Buffers.Binary;
using Keelson.Base.Seams;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// One life of a cluster's log, from a founding, a restore or a forced start until the next. Cluster and member IDs
/// follow from flags, as in etcd, so only this tells two such logs apart.
/// </summary>
/// <param name="Id">Random; 0 for <see cref="GenerationKind.Inherited"/>.</param>
/// <param name="Began">Milliseconds since 1970, and later than its ancestors began. It proves nothing.</param>
/// <param name="Backup">A hash of the restored state, by which members of one restore find each other; else 0.</param>
internal readonly record struct Generation(ulong Id, GenerationKind Kind, long Began, ulong Backup)
{
    public const int Bytes = 4 * sizeof(long);

    public static Generation Begin(GenerationKind kind, ulong backup, TimeProvider time, IRandom random) =>
        new(random.Next() | 1, kind, time.GetUtcNow().ToUnixTimeMilliseconds(), backup);

    /// <summary>Nodes compare generations by their beginnings, so those must follow ancestry on any clock.</summary>
    public Generation After(IEnumerable<LineageMark> ancestors) =>
        this with { Began = ancestors.Select(static each => each.Began + 1).Append(Began).Max() };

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

    /// <summary>Its mark in a <see cref="Lineage"/>; none for the generation 0, whose ID is not unique.</summary>
    public LineageMark[] ToMarks() => Id == 0 ? [] : [new LineageMark(Id, Began)];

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
