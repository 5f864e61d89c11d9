using Keelson.Base.Seams;

namespace Keelson.Store;

/// <summary>A file of the store is missing, or the disk cannot read it, as with a bad sector.</summary>
internal sealed class UnreadableFileException(string file, long offset, DiskException cause)
    : DiskException(cause.Error, cause.Message, cause)
{
    public StoreDamageException ToDamage() => Error == DiskError.NotFound
        ? new(file, 0, "a file", "none")
        : new(file, offset, "what was written", $"an error: {Message}");
}
