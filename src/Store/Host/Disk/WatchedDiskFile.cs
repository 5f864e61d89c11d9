using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>A file of a <see cref="WatchedDisk"/>.</summary>
internal sealed class WatchedDiskFile(IDiskFile file, string name, DiskCalls calls) : IDiskFile
{
    public long Length => file.Length;

    public int Read(long offset, Span<byte> destination)
    {
        using DiskCalls.Call call = calls.Begin();
        try
        {
            return file.Read(offset, destination);
        }
        catch (DiskException cause)
        {
            throw new UnreadableFileException(name, offset, cause);
        }
    }

    public int ReadUncached(long offset, Span<byte> destination)
    {
        using DiskCalls.Call call = calls.Begin();
        return file.ReadUncached(offset, destination);
    }

    public void Write(long offset, ReadOnlySpan<byte> source)
    {
        using DiskCalls.Call call = calls.Begin();
        file.Write(offset, source);
    }

    public void WriteUncached(long offset, ReadOnlySpan<byte> source)
    {
        using DiskCalls.Call call = calls.Begin();
        file.WriteUncached(offset, source);
    }

    public void WriteDurable(long offset, ReadOnlySpan<byte> source)
    {
        using DiskCalls.Call call = calls.Begin();
        file.WriteDurable(offset, source);
    }

    public void Sync()
    {
        using DiskCalls.Call call = calls.Begin();
        file.Sync();
    }

    public void Truncate(long length)
    {
        using DiskCalls.Call call = calls.Begin();
        file.Truncate(length);
    }

    public void Dispose() => file.Dispose();
}
