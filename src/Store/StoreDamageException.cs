namespace Keelson.Store;

/// <summary>
/// Bytes on disk are not the ones that were written, because of bit rot or a torn, lost or misdirected write. The read
/// fails, and so does the start of a store that needs the data.
/// </summary>
public sealed class StoreDamageException(string file, long offset, string expected, string found)
    : Exception($"{file} is damaged at offset {offset}: expected {expected}, found {found}")
{
    /// <summary>The name of the file in its directory.</summary>
    public string File { get; } = file;

    /// <summary>The offset of the damaged structure in the file, in bytes.</summary>
    public long Offset { get; } = offset;

    /// <summary>What should have been there.</summary>
    public string Expected { get; } = expected;

    /// <summary>What was there.</summary>
    public string Found { get; } = found;

    /// <summary>The damage that an exception is about; null if it has another cause.</summary>
    internal static StoreDamageException? Find(Exception exception) =>
        exception as StoreDamageException ?? (exception as UnreadableFileException)?.ToDamage();
}
