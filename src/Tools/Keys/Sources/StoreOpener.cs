using Keelson.Base.Seams;
using Keelson.Cluster;
using Keelson.S3;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Local;
using Keelson.Tools.Backups;
using Keelson.Tools.Stores;

namespace Keelson.Tools.Keys.Sources;

/// <summary>Finds out what kind of store a name leads to, and opens it.</summary>
internal static class StoreOpener
{
    private const string Kinds = "a store's directory, a snapshot, a continuous backup's folder or a server's address";

    /// <param name="backup">How to read the name as a backup.</param>
    /// <param name="backupFlag">A flag that was given and that only a continuous backup takes; null for none.</param>
    /// <exception cref="FormatException">The name or the flag does not fit.</exception>
    public static async Task<OpenedStore> OpenForReadingAsync(
        StoreName name, RestoreInput backup, string? backupFlag, CancellationToken stop)
    {
        if (!name.IsOfServers && !IsUnwritten(name.Text) && backup.FindStore() is null
            && backup.FindFolder(stop) is { } folder)
        {
            return folder.Target is S3Target || folder.ListSpans().Length > 0
                ? await RestoredBackup.OpenMomentAsync(backup, folder, stop)
                : throw new IOException($"expected {Kinds}, found a folder without a store or a backup: {name.Text}");
        }

        if (!name.IsOfServers && !Path.Exists(name.Text))
        {
            throw new IOException($"expected {Kinds}, found nothing at {name.Text}");
        }

        if (backupFlag is not null)
        {
            throw new FormatException($"expected a continuous backup for {backupFlag}, found another kind of store");
        }

        if (name.IsOfServers)
        {
            return await OpenServersAsync(name, stop);
        }

        return File.Exists(name.Text)
            ? await RestoredBackup.OpenFileAsync(name.Text, stop)
            : await OpenDirectoryAsync(StoppedStore.Locate(name.Text), ReadClosedAsync, stop);
    }

    /// <summary>A path that is new or empty gets a new store.</summary>
    /// <exception cref="FormatException">The name does not fit.</exception>
    public static async Task<OpenedStore> OpenForWritingAsync(StoreName name, CancellationToken stop)
    {
        if (name.IsOfServers)
        {
            return await OpenServersAsync(name, stop);
        }

        string directory = StoppedStore.Locate(name.Text);
        if (S3Location.IsUrl(name.Text) || File.Exists(directory)
            || (Directory.Exists(directory) && BackupLocation.OfFolder(directory).ListSpans().Length > 0))
        {
            throw new IOException(
                $"expected a store to import into, found a file or a backup at {name.Text}: name the store first and "
                + "the file second. A backup is never changed");
        }

        if (Directory.Exists(directory) && !StoppedStore.IsIn(directory)
            && Directory.EnumerateFileSystemEntries(directory).Any(IsForeign))
        {
            throw new IOException($"expected a store or nothing in {directory}, found other files: name a new folder");
        }

        return await OpenDirectoryAsync(directory, WriteClosedAsync, stop);
    }

    /// <summary>A store has no other files than its lock until its first write.</summary>
    private static bool IsUnwritten(string directory) => File.Exists(Path.Combine(directory, RealDisk.LockName))
        && !Directory.EnumerateFileSystemEntries(directory).Any(IsForeign);

    /// <summary>A new volume has the last of these.</summary>
    private static bool IsForeign(string path) =>
        Path.GetFileName(path) is not (RealDisk.LockName or LocalFolder.Name or "lost+found");

    private static async Task<OpenedStore> OpenServersAsync(StoreName name, CancellationToken stop)
    {
        try
        {
            KeelsonConnection connection = await KeelsonConnection.OpenAsync(name.Text, new ServerNotes(), stop);
            return new OpenedStore(connection.Store, connection.DisposeAsync);
        }
        catch (ArgumentException exception)
        {
            // The name of a parameter means nothing on a command line.
            string parameter = new ArgumentException("", exception.ParamName).Message;
            throw new FormatException(exception.Message[..^parameter.Length], exception);
        }
    }

    /// <summary>The program is asked first, so that the tool never competes with it for the directory's lock.</summary>
    private static async Task<OpenedStore> OpenDirectoryAsync(
        string directory, Func<string, Task<OpenedStore>> openClosed, CancellationToken stop)
    {
        if (await ProgramConnection.OpenAsync(directory, stop) is { } connection)
        {
            return new OpenedStore(new ProgramStore(connection, directory), () =>
            {
                connection.Dispose();
                return default;
            });
        }

        try
        {
            // The replay of a log cannot be canceled.
            return await Task.Run(() => openClosed(directory), stop).WaitAsync(stop);
        }
        catch (DiskException exception) when (exception.Error == DiskError.InUse)
        {
            throw new IOException(
                $"expected {directory} to be closed or to allow local access, found it in use: stop its program, or "
                + $"start that with the option {nameof(StoreOptions.LocalAccess)} set to {LocalAccessMode.Read} (or to "
                + $"{LocalAccessMode.ReadWrite}, for imports). Name a server by its address",
                exception);
        }
    }

    private static async Task<OpenedStore> ReadClosedAsync(string directory)
    {
        var store = KeyValueStore.OpenReadOnly(directory, StoppedStore.Options);
        if (StoppedStore.IsIn(directory))
        {
            await StoppedStore.WarnOfTailAsync(directory, store.Revision);
        }

        return new OpenedStore(store, store.DisposeAsync) { IsAtRest = true };
    }

    private static async Task<OpenedStore> WriteClosedAsync(string directory)
    {
        if (ReadOnlyStore.IsOfCluster(directory, StoppedStore.Options))
        {
            // A member that runs without the option gets the advice for that.
            ReadOnlyStore.OpenDisk(directory).Dispose();
            throw new StoreException(StoreError.ReadOnly);
        }

        bool isNew = !StoppedStore.IsIn(directory) && !IsUnwritten(directory);
        var store = KeyValueStore.Open(directory, StoppedStore.Options);
        if (isNew)
        {
            await Console.Error.WriteLineAsync($"created a store in {directory}");
        }

        return new OpenedStore(store, store.DisposeAsync);
    }
}
