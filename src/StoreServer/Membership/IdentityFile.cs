using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Checkpoint;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The file "identity": the member's identity and its cluster's initial members, permanent whatever later starts are
/// configured with (etcd keeps the ids in its log's metadata, and the initial members as the first entries). Drawn in
/// docs/formats/identity.md.
/// </summary>
internal static class IdentityFile
{
    public const string FileName = IdentityHeader.FileName;

    internal const uint Magic = IdentityHeader.Magic;
    internal const int Version = 1;

    /// <summary>Programs without authentication know only version 1, and would let everybody in.</summary>
    internal const int UsersVersion = 2;

    /// <summary>Older programs would begin an empty log beside the data. The store may have users, too.</summary>
    internal const int SeparateLogVersion = 3;

    /// <summary>Older programs would work with members of any generation.</summary>
    internal const int GenerationVersion = 4;

    /// <summary>Older programs cannot read the history. The fields are those of the version before.</summary>
    internal const int CompressionVersion = 5;
    internal const int MagicOffset = IdentityHeader.MagicOffset;
    internal const int ChecksumOffset = IdentityHeader.ChecksumOffset;
    internal const int VersionOffset = IdentityHeader.VersionOffset;
    internal const int CountOffset = 12;
    internal const int ClusterOffset = 16;
    internal const int MemberOffset = 24;
    internal const int HeaderBytes = 32;

    private const int MembersMax = 1000;

    /// <summary>The generation, and one byte each for users and a separate log.</summary>
    private const int TrailerBytes = Generation.Bytes + 2;

    /// <summary>Null when the directory has no identity file yet.</summary>
    /// <exception cref="StoreVersionException">A newer program wrote the file.</exception>
    /// <exception cref="IOException">The file is damaged, and the message says what to do.</exception>
    public static MemberOrigin? TryRead(IDisk disk)
    {
        if (IdentityHeader.Read(disk) is not { } bytes)
        {
            return null;
        }

        return Parse(bytes) ?? throw new IOException(
            $"the file \"{FileName}\" is damaged: expected a header of {HeaderBytes} bytes with a valid checksum, "
            + $"found {bytes.Length} bytes. Restore it from a copy of this directory, or replace the member by a new "
            + "one");
    }

    /// <summary>The cluster of a member that may be running; null if its directory does not say.</summary>
    public static ulong? FindCluster(string directory) => FindOrigin(directory)?.Identity.Cluster.Value;

    /// <summary>Who a member is that may be running; null if its directory does not say.</summary>
    public static MemberOrigin? FindOrigin(string directory)
    {
        string path = Path.Combine(directory, FileName);
        return File.Exists(path) ? Parse(File.ReadAllBytes(path)) : null;
    }

    /// <summary>The mark of a directory's generation; none if the directory cannot say, for whatever reason.</summary>
    public static LineageMark[] FindMarks(string directory)
    {
        try
        {
            return FindOrigin(directory)?.Generation.ToMarks() ?? [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The directory is about to be replaced, perhaps because of this.
            return [];
        }
    }

    /// <summary>False if the file is missing or damaged on the device.</summary>
    public static bool IsWhole(IDisk disk)
    {
        try
        {
            return Parse(IdentityHeader.Read(new Store.Host.Disk.UncachedDisk(disk))) is not null;
        }
        catch (StoreDamageException)
        {
            return false;
        }
    }

    /// <summary>Writes the file atomically and durably.</summary>
    public static void Write(IDisk disk, MemberOrigin origin)
    {
        const string Unfinished = FileName + ".new";
        if (disk.List().Contains(Unfinished))
        {
            disk.Delete(Unfinished);
        }

        using (IDiskFile file = disk.Open(Unfinished, DiskOpenMode.New))
        {
            file.Write(0, Encode(origin));
            file.Sync();
        }

        disk.Rename(Unfinished, FileName);
        disk.Sync();
    }

    /// <summary>Null if the bytes are not an identity.</summary>
    internal static MemberOrigin? Parse(ReadOnlySpan<byte> bytes)
    {
        if (!IdentityHeader.IsKnown(bytes) || bytes.Length < HeaderBytes)
        {
            return null;
        }

        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes[CountOffset..]);
        int version = BinaryPrimitives.ReadInt32LittleEndian(bytes[VersionOffset..]);
        int trailerBytes = version >= GenerationVersion ? TrailerBytes : 0;
        if (count is < 0 or > MembersMax || bytes.Length != HeaderBytes + (count * sizeof(ulong)) + trailerBytes)
        {
            return null;
        }

        var members = new MemberId[count];
        for (int number = 0; number < count; number++)
        {
            members[number] = ReadMember(bytes, HeaderBytes + (number * sizeof(ulong)));
        }

        var cluster = new ClusterId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[ClusterOffset..]));
        ReadOnlySpan<byte> trailer = bytes[^trailerBytes..];
        return new MemberOrigin(new NodeIdentity(cluster, ReadMember(bytes, MemberOffset)), members)
        {
            Generation = Generation.Read(trailer),
            HasUsers = trailer.IsEmpty ? version >= UsersVersion : trailer[^2] != 0,
            HasSeparateLog = trailer.IsEmpty ? version == SeparateLogVersion : trailer[^1] != 0,
            IsCompressing = version >= CompressionVersion,
        };
    }

    private static byte[] Encode(MemberOrigin origin)
    {
        Invariant.Require(origin.FirstMembers.Count <= MembersMax);
        int version = VersionOf(origin);
        byte[] trailer = version >= GenerationVersion
            ? [.. origin.Generation.Encode(), Convert.ToByte(origin.HasUsers), Convert.ToByte(origin.HasSeparateLog)]
            : [];
        byte[] bytes = [.. new byte[HeaderBytes + (origin.FirstMembers.Count * sizeof(ulong))], .. trailer];
        Span<byte> span = bytes;
        BinaryPrimitives.WriteUInt32LittleEndian(span[MagicOffset..], Magic);
        BinaryPrimitives.WriteInt32LittleEndian(span[VersionOffset..], version);
        BinaryPrimitives.WriteInt32LittleEndian(span[CountOffset..], origin.FirstMembers.Count);
        BinaryPrimitives.WriteUInt64LittleEndian(span[ClusterOffset..], origin.Identity.Cluster.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(span[MemberOffset..], origin.Identity.Member.Value);
        int offset = HeaderBytes;
        foreach (MemberId member in origin.FirstMembers)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(span[offset..], member.Value);
            offset += sizeof(ulong);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(span[ChecksumOffset..], Crc32C.Compute(span[VersionOffset..]));
        return bytes;
    }

    private static int VersionOf(MemberOrigin origin) => origin switch
    {
        { IsCompressing: true } => CompressionVersion,
        { Generation.Id: not 0 } => GenerationVersion,
        { HasSeparateLog: true } => SeparateLogVersion,
        { HasUsers: true } => UsersVersion,
        _ => Version,
    };

    private static MemberId ReadMember(ReadOnlySpan<byte> bytes, int offset) =>
        new(BinaryPrimitives.ReadUInt64LittleEndian(bytes[offset..]));
}
