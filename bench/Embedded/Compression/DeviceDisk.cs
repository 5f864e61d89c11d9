using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;

namespace Keelson.Bench.Embedded.Compression;

/// <summary>A store's directory whose history is read from the device, as if no cache had room for it.</summary>
internal sealed class DeviceDisk(string folder) : IDisk, IDisposable
{
    private readonly IOwnedDisk _disk = RealDisk.Open(folder);

    public long FreeBytes => _disk.FreeBytes;

    public int SectorBytes => _disk.SectorBytes;

    public IReadOnlyList<string> List() => _disk.List();

    public IDiskFile Open(string name, DiskOpenMode mode) =>
        (name.StartsWith("history-", StringComparison.Ordinal) ? new UncachedDisk(_disk) : (IDisk)_disk)
        .Open(name, mode);

    public void Rename(string source, string target) => _disk.Rename(source, target);

    public void Delete(string name) => _disk.Delete(name);

    public void Sync() => _disk.Sync();

    public void Dispose() => _disk.Dispose();
}
