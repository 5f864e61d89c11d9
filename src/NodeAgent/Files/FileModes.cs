namespace Keelson.NodeAgent.Files;

/// <summary>The permissions that files of pods get.</summary>
internal static class FileModes
{
    /// <summary>rw-------</summary>
    public const UnixFileMode Private = (UnixFileMode)0b110_000_000;

    /// <summary>rw-r--r--</summary>
    public const UnixFileMode Readable = (UnixFileMode)0b110_100_100;

    /// <summary>rw-rw-rw-</summary>
    public const UnixFileMode Writable = (UnixFileMode)0b110_110_110;

    /// <summary>rwxr-x---</summary>
    public const UnixFileMode ClosedFolder = (UnixFileMode)0b111_101_000;

    /// <summary>rwxr-xr-x</summary>
    public const UnixFileMode ReadableFolder = (UnixFileMode)0b111_101_101;

    /// <inheritdoc cref="ReadableFolder"/>
    public const UnixFileMode Program = ReadableFolder;

    /// <summary>rwxrwxrwx</summary>
    public const UnixFileMode WritableFolder = (UnixFileMode)0b111_111_111;
}
