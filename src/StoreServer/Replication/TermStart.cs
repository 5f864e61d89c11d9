using System.Buffers.Binary;
using Keelson.Base.Identity;
using Keelson.Raft.Log;

namespace Keelson.StoreServer.Replication;

/// <summary>The first entry of a leader's term, once that is committed.</summary>
/// <param name="Tag">
/// A random number of the leader. Members whose disks were set back use a term again, perhaps from the same index.
/// </param>
internal readonly record struct TermStart(EntryId First, ulong Tag)
{
    public const int Bytes = 3 * sizeof(long);

    public static TermStart Read(ReadOnlySpan<byte> bytes) => new(
        new EntryId(
            new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes)),
            new Term(BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]))),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]));

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, First.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), First.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(16), Tag);
        return bytes;
    }
}
