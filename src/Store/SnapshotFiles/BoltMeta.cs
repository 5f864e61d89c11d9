using System.Buffers.Binary;

namespace Keelson.Store.SnapshotFiles;

/// <summary>The fields of a bbolt meta page.</summary>
internal readonly record struct BoltMeta(
    int PageBytes, long RootPage, long FreelistPage, long PagesEnd, ulong Transaction)
{
    private const int ChecksumOffset = BoltFormat.MetaBytes - sizeof(ulong);
    private const int PageBytesMin = 512;
    private const int PageBytesMax = 64 * 1024;

    /// <summary>
    /// Reads the bytes after the page header; false if magic, checksum or page size is wrong, or the version is older.
    /// </summary>
    /// <exception cref="StoreVersionException">The version is newer.</exception>
    public static bool TryRead(ReadOnlySpan<byte> meta, string file, out BoltMeta result)
    {
        uint pageBytes = BinaryPrimitives.ReadUInt32LittleEndian(meta[8..]);
        result = new BoltMeta(
            unchecked((int)pageBytes),
            BinaryPrimitives.ReadInt64LittleEndian(meta[16..]),
            BinaryPrimitives.ReadInt64LittleEndian(meta[32..]),
            BinaryPrimitives.ReadInt64LittleEndian(meta[40..]),
            BinaryPrimitives.ReadUInt64LittleEndian(meta[48..]));
        return BinaryPrimitives.ReadUInt32LittleEndian(meta) == BoltFormat.Magic
            && BinaryPrimitives.ReadUInt64LittleEndian(meta[ChecksumOffset..]) == Checksum(meta[..ChecksumOffset])
            && IsKnown(BinaryPrimitives.ReadUInt32LittleEndian(meta[4..]), file)
            && pageBytes is >= PageBytesMin and <= PageBytesMax
            && (pageBytes & (pageBytes - 1)) == 0;
    }

    public void Write(Span<byte> meta)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(meta, BoltFormat.Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[4..], BoltFormat.Version);
        BinaryPrimitives.WriteInt32LittleEndian(meta[8..], PageBytes);
        BinaryPrimitives.WriteInt64LittleEndian(meta[16..], RootPage);
        BinaryPrimitives.WriteInt64LittleEndian(meta[32..], FreelistPage);
        BinaryPrimitives.WriteInt64LittleEndian(meta[40..], PagesEnd);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], Transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[ChecksumOffset..], Checksum(meta[..ChecksumOffset]));
    }

    private static bool IsKnown(uint version, string file) => version <= BoltFormat.Version
        ? version == BoltFormat.Version
        : throw StoreVersionException.OfBackup(file, $"{version} of bbolt", $"{BoltFormat.Version}");

    // FNV-1a, 64 bits (draft-eastlake-fnv): the product wraps by definition.
    private static ulong Checksum(ReadOnlySpan<byte> bytes)
    {
        ulong hash = 0xCBF29CE484222325;
        foreach (byte value in bytes)
        {
            hash = unchecked((hash ^ value) * 0x100000001B3);
        }

        return hash;
    }
}
