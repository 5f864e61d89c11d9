using Keelson.Base.Codec;

namespace Keelson.Store;

/// <summary>
/// Where a continuous backup is kept: folders of files that never change. Several threads call it at once, and
/// wait for it. A failure is an <see cref="IOException"/> or an <see cref="UnauthorizedAccessException"/>.
/// </summary>
internal interface IBackupTarget
{
    /// <summary>A larger file is no piece of a backup, and is read as an empty one.</summary>
    const int FileBytesMax = 512 << 20;

    /// <summary>The path or URL, for people.</summary>
    string Place { get; }

    /// <summary>How much more room the last write would have needed; 0 if it had enough.</summary>
    long LackingBytes => 0;

    /// <summary>How often a write has found its folder gone, where the target can tell.</summary>
    int Losses => 0;

    /// <summary>How many files a restore reads on other threads while it applies one.</summary>
    int ReadsAhead => 0;

    IReadOnlyList<string> ListFolders();

    /// <summary>Empty if there is no such folder.</summary>
    IReadOnlyList<(string Name, long Bytes)> List(string folder);

    /// <summary>Appends a file's bytes to the buffer; false if there is no such file.</summary>
    bool TryRead(string folder, string name, PooledBuffer content);

    /// <summary>The file is durable afterwards. After a failure it is whole or absent.</summary>
    void Write(string folder, string name, ReadOnlyMemory<byte> content);

    /// <summary>A file that is absent is no error.</summary>
    void Delete(string folder, string name);
}
