using System.Buffers.Binary;

namespace Keelson.Store.SnapshotFiles;

/// <summary>Sizes, offsets and flags of a bbolt file (docs/formats/backup.md); all integers little-endian.</summary>
internal static class BoltFormat
{
    public const uint Magic = 0xED0CDAED;
    public const uint Version = 2;

    /// <summary>The page size of written files. It is that of all Linux machines on which etcd usually runs.</summary>
    public const int PageBytes = 4096;

    public const int PageHeaderBytes = 16;
    public const int ElementBytes = 16;
    public const int BucketHeaderBytes = 16;
    public const int MetaBytes = 64;

    public const ushort BranchPage = 0x01;
    public const ushort LeafPage = 0x02;
    public const ushort MetaPage = 0x04;
    public const ushort FreelistPage = 0x10;

    /// <summary>A leaf element whose value is a bucket.</summary>
    public const uint BucketElement = 0x01;

    public const int CountOffset = 10;
    public const int OverflowOffset = 12;

    /// <summary>The count of elements has 16 bits, so a page with more elements is split.</summary>
    public const int ElementsMax = 0xFFFE;

    /// <summary>
    /// Even the largest files have trees of at most eight levels. A deeper tree is damaged, for example by a cycle.
    /// </summary>
    public const int DepthMax = 32;

    public static void WriteHeader(Span<byte> page, long id, ushort flags, int count, long overflow)
    {
        BinaryPrimitives.WriteInt64LittleEndian(page, id);
        BinaryPrimitives.WriteUInt16LittleEndian(page[8..], flags);
        BinaryPrimitives.WriteUInt16LittleEndian(page[CountOffset..], checked((ushort)count));
        BinaryPrimitives.WriteUInt32LittleEndian(page[OverflowOffset..], checked((uint)overflow));
    }

    /// <summary>The number of pages for <paramref name="bytes"/> bytes.</summary>
    public static long Pages(long bytes) => (bytes + PageBytes - 1) / PageBytes;
}
