namespace Keelson.NodeAgent.Network.Cni;

/// <summary>
/// Reports changes in the CNI folder. The runtime acts on them at once, so a pod that started before the next periodic
/// check could get the wrong network.
/// </summary>
internal sealed class CniFolderWatch(string folder, Action changed) : IDisposable
{
    private FileSystemWatcher? _watcher;

    /// <summary>Does nothing if the watch has started, or cannot start yet.</summary>
    public void TryStart()
    {
        if (_watcher is not null || !Directory.Exists(folder))
        {
            return;
        }

        try
        {
            // Not our temporary file: a write that keeps failing would wake its own retry.
            _watcher = new FileSystemWatcher(folder) { Filters = { "*.conf", "*.conflist", "*.json" } };
            _watcher.Created += Notify;
            _watcher.Changed += Notify;
            _watcher.Deleted += Notify;
            _watcher.Renamed += Notify;
            _watcher.EnableRaisingEvents = true;
        }
        catch (Exception exception) when (exception is IOException or ArgumentException or UnauthorizedAccessException)
        {
            // The machine may be out of inotify instances.
            Dispose();
        }
    }

    public void Dispose()
    {
        _watcher?.Dispose();
        _watcher = null;
    }

    private void Notify(object sender, FileSystemEventArgs change) => changed();
}
