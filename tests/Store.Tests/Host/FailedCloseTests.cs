using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;

namespace Keelson.Store.Tests.Host;

/// <summary>A store whose last checkpoint fails can be opened again in the same process.</summary>
public sealed class FailedCloseTests
{
    [Test]
    public async Task Dispose_LastCheckpointFails_ReleasesTheDisk()
    {
        var disk = new DiskWithoutRoots();
        var engine = StoreEngine.OpenEmbedded(disk, new StoreOptions());
        await engine.PutAsync("a", "1");
        Assert.That(async () => await engine.DisposeAsync(), Throws.InstanceOf<DiskException>());
        Assert.That(disk.IsReleased, Is.True);
    }

    private sealed class DiskWithoutRoots : IDisk, IDisposable
    {
        private readonly MemoryDisk _disk = new();

        public bool IsReleased { get; private set; }

        public long FreeBytes => _disk.FreeBytes;

        public int SectorBytes => _disk.SectorBytes;

        public IReadOnlyList<string> List() => _disk.List();

        public IDiskFile Open(string name, DiskOpenMode mode) => name.StartsWith("root-", StringComparison.Ordinal)
            ? throw new DiskException(DiskError.Failed, name)
            : _disk.Open(name, mode);

        public void Rename(string source, string target) => _disk.Rename(source, target);

        public void Delete(string name) => _disk.Delete(name);

        public void Sync() => _disk.Sync();

        public void Dispose() => IsReleased = true;
    }
}
