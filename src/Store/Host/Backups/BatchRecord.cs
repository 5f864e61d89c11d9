using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Backups;

/// <summary>A batch in a continuous backup, with the hash that applying it must give.</summary>
internal readonly ref struct BatchRecord(ReadOnlySpan<byte> bytes)
{
    private const int TermOffset = 8;
    private const int TimeOffset = 16;
    private const int HashOffset = 24;
    private const int HeaderBytes = 32;

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public LogIndex Index => new(BinaryPrimitives.ReadInt64LittleEndian(_bytes));

    public Term Term => new(BinaryPrimitives.ReadInt64LittleEndian(_bytes[TermOffset..]));

    /// <summary>When the member applied it, by the wall clock: cluster time stands still without a leader.</summary>
    public DateTimeOffset Time =>
        DateTimeOffset.FromUnixTimeMilliseconds(BinaryPrimitives.ReadInt64LittleEndian(_bytes[TimeOffset..]));

    public ulong Hash => BinaryPrimitives.ReadUInt64LittleEndian(_bytes[HashOffset..]);

    public ReadOnlySpan<byte> Batch => _bytes[HeaderBytes..];

    /// <summary>0 while a large deletion is being written, because the state's hash is then an earlier one.</summary>
    public static ulong HashOf(StoreState state) => state.Before is null ? state.ChainHash : 0;

    public static void Write(ProtoBuffer piece, ReadOnlySpan<byte> batch, StoreState after, DateTimeOffset time)
    {
        Span<byte> record = piece.Message(PieceFiles.RecordField, HeaderBytes + batch.Length);
        BinaryPrimitives.WriteInt64LittleEndian(record, after.AppliedIndex.Value);
        BinaryPrimitives.WriteInt64LittleEndian(record[TermOffset..], after.AppliedTerm.Value);
        BinaryPrimitives.WriteInt64LittleEndian(record[TimeOffset..], time.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteUInt64LittleEndian(record[HashOffset..], HashOf(after));
        batch.CopyTo(record[HeaderBytes..]);
    }
}
