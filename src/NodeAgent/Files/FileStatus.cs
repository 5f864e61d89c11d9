namespace Keelson.NodeAgent.Files;

/// <summary>What the kernel knows of a file (statx(2)).</summary>
internal readonly record struct FileStatus
{
    public FileType Type { get; init; }

    public ulong Device { get; init; }

    public ulong Inode { get; init; }

    public uint Group { get; init; }

    /// <summary>The number of its hard links.</summary>
    public uint Links { get; init; }

    /// <summary>The size of its allocated blocks, which for a sparse file is less than its length.</summary>
    public long DiskBytes { get; init; }

    /// <summary>The file is the root of a mount. Always false before Linux 5.8.</summary>
    public bool IsMount { get; init; }
}
