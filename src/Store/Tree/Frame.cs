using Keelson.Base.Memory;

namespace Keelson.Store.Tree;

/// <summary>
/// An entry of the page table: where a page is in memory and on disk. The address is 0 while the page is only on disk;
/// the disk segment is 0 while it is only in memory (dirty).
/// </summary>
internal struct Frame
{
    public const byte LevelUnknown = byte.MaxValue;

    public nint Address;

    /// <summary>What turns the image at <see cref="Disk"/> into this leaf; null if that is all of it.</summary>
    public NativeBlock Patch;

    public PageOrigin? Origin;
    public long CreatedBatch;
    public long DiskOffset;
    public int DiskSegment;
    public int DiskLength;
    public uint DiskChecksum;
    public byte Level;
    public bool Referenced;
    public bool IsCopied;

    public PageAddress Disk
    {
        readonly get => new(DiskSegment, DiskOffset, DiskLength, DiskChecksum);
        set
        {
            DiskOffset = value.Offset;
            DiskLength = value.Length;
            DiskChecksum = value.Checksum;
            DiskSegment = value.Segment;
        }
    }
}
