using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Seams;

namespace Keelson.Store.Checkpoint;

/// <summary>
/// The start of a server's file "identity", which is the same in every version (docs/formats/identity.md). A newer
/// program raises the version to keep out older ones that would misread its directory, so each start checks it.
/// </summary>
internal static class IdentityHeader
{
    public const string FileName = "identity";
    public const uint Magic = 0x44494C4B;
    public const int MagicOffset = 0;
    public const int ChecksumOffset = 4;
    public const int VersionOffset = 8;

    /// <summary>Enough for whatever newer programs may add; the checksum is over all of it.</summary>
    private const int FileBytesMax = 1 << 20;

    /// <summary>For callers that need only the version check. Damage to the file matters only to a server.</summary>
    /// <exception cref="StoreVersionException">A newer program wrote it.</exception>
    public static void RefuseNewer(IDisk disk) => _ = IsKnown(Read(disk));

    /// <summary>The file's bytes; null in a directory that has none.</summary>
    public static byte[]? Read(IDisk disk)
    {
        if (!disk.List().Contains(FileName))
        {
            return null;
        }

        using IDiskFile file = disk.Open(FileName, DiskOpenMode.Existing);
        var bytes = new byte[Math.Min(file.Length, FileBytesMax)];
        return bytes[..file.Read(0, bytes)];
    }

    /// <summary>False if the bytes are not an identity file, or are damaged.</summary>
    /// <exception cref="StoreVersionException">A newer program wrote it.</exception>
    public static bool IsKnown(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= VersionOffset + sizeof(int)
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes[MagicOffset..]) == Magic
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]) == Crc32C.Compute(bytes[VersionOffset..])
        && FileFormat.Identity.Reads(BinaryPrimitives.ReadInt32LittleEndian(bytes[VersionOffset..]), FileName);
}
