using Keelson.Base.Seams;

namespace Keelson.Store.Tests.Host;

/// <summary>A disk that blocks checkpoints while its gate is closed. Log writes continue.</summary>
internal sealed class GatedDisk(IDisk disk) : IDisk
{
    private readonly object _gate = new();
    private bool _isClosed;
    private bool _isAfterRoot;

    public long FreeBytes => disk.FreeBytes;

    public int SectorBytes => disk.SectorBytes;

    /// <summary>Called at the first listing after a root was opened, which is the search for unnamed files.</summary>
    public Action? Removing { get; set; }

    public void CloseGate() => Set(closed: true);

    public void OpenGate() => Set(closed: false);

    public IReadOnlyList<string> List()
    {
        if (Interlocked.Exchange(ref _isAfterRoot, false))
        {
            Removing?.Invoke();
        }

        return disk.List();
    }

    public IDiskFile Open(string name, DiskOpenMode mode)
    {
        if (name.StartsWith("root-", StringComparison.Ordinal))
        {
            Pass();
            _isAfterRoot = Removing is not null;
        }

        return disk.Open(name, mode);
    }

    public void Rename(string source, string target) => disk.Rename(source, target);

    public void Delete(string name) => disk.Delete(name);

    public void Sync() => disk.Sync();

    private void Set(bool closed)
    {
        lock (_gate)
        {
            _isClosed = closed;
            Monitor.PulseAll(_gate);
        }
    }

    private void Pass()
    {
        lock (_gate)
        {
            while (_isClosed)
            {
                Monitor.Wait(_gate);
            }
        }
    }
}
