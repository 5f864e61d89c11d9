using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// A disk for checks, which only read. They see the device and not the system's cache, and a file that is missing or
/// cannot be read is a <see cref="StoreDamageException"/>.
/// </summary>
internal sealed class UncachedDisk(IDisk disk) : IDisk
{
    public long FreeBytes => disk.FreeBytes;

    public int SectorBytes => disk.SectorBytes;

    public IReadOnlyList<string> List() => disk.List();

    public IDiskFile Open(string name, DiskOpenMode mode)
    {
        try
        {
            return new UncachedFile(disk.Open(name, DiskOpenMode.Existing), name);
        }
        catch (DiskException cause) when (cause.Error == DiskError.NotFound)
        {
            throw new UnreadableFileException(name, 0, cause).ToDamage();
        }
    }

    public void Rename(string source, string target) => throw new NotSupportedException();

    public void Delete(string name) => throw new NotSupportedException();

    public void Sync() => throw new NotSupportedException();

    private sealed class UncachedFile(IDiskFile file, string name) : IDiskFile
    {
        public long Length => file.Length;

        public int Read(long offset, Span<byte> destination)
        {
            try
            {
                return file.ReadUncached(offset, destination);
            }
            catch (DiskException cause)
            {
                throw new UnreadableFileException(name, offset, cause).ToDamage();
            }
        }

        public void Write(long offset, ReadOnlySpan<byte> source) => throw new NotSupportedException();

        public void WriteDurable(long offset, ReadOnlySpan<byte> source) => throw new NotSupportedException();

        public void Sync() => throw new NotSupportedException();

        public void Truncate(long length) => throw new NotSupportedException();

        public void Dispose() => file.Dispose();
    }
}
