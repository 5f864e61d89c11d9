using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>A member's disk. It shows the calls that do not return, and names the files that are gone.</summary>
internal sealed class WatchedDisk(IDisk disk, DiskCalls calls) : IOwnedDisk
{
    public long FreeBytes => disk.FreeBytes;

    public int SectorBytes => disk.SectorBytes;

    public IReadOnlyList<string> List()
    {
        using DiskCalls.Call call = calls.Begin();
        return disk.List();
    }

    public IDiskFile Open(string name, DiskOpenMode mode)
    {
        using DiskCalls.Call call = calls.Begin();
        try
        {
            return new WatchedDiskFile(disk.Open(name, mode), name, calls);
        }
        catch (DiskException cause) when (cause.Error == DiskError.NotFound && mode == DiskOpenMode.Existing)
        {
            throw new UnreadableFileException(name, 0, cause);
        }
    }

    public void Rename(string source, string target) => Change(source, () => disk.Rename(source, target));

    public void Delete(string name) => Change(name, () => disk.Delete(name));

    public void Sync()
    {
        using DiskCalls.Call call = calls.Begin();
        disk.Sync();
    }

    public void Dispose() => (disk as IDisposable)?.Dispose();

    private void Change(string name, Action change)
    {
        using DiskCalls.Call call = calls.Begin();
        try
        {
            change();
        }
        catch (DiskException cause) when (cause.Error == DiskError.NotFound)
        {
            throw new UnreadableFileException(name, 0, cause);
        }
    }
}
