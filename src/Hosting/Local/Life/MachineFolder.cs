using System.Runtime.InteropServices;
using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Disk;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Hosting.Local.Life;

/// <summary>A data directory on the real disk.</summary>
internal sealed class MachineFolder(string directory) : IMachineFiles
{
    /// <summary>LOCK_EX in flock(2).</summary>
    private const int Exclusive = 2;

    public string PathOf(string path) => Path.Combine(directory, path);

    public bool Exists(string path) => Path.Exists(PathOf(path));

    public string[]? List(string folder) => Directory.Exists(PathOf(folder))
        ? Array.ConvertAll(Directory.GetFileSystemEntries(PathOf(folder)), static path => Path.GetFileName(path))
        : null;

    public string? Read(string path)
    {
        try
        {
            return File.Exists(PathOf(path)) ? File.ReadAllText(PathOf(path)) : null;
        }
        catch (FileNotFoundException)
        {
            // Another process has just deleted it.
            return null;
        }
    }

    public void Write(string path, string text)
    {
        CreateFolderOf(PathOf(path));
        PrivateFiles.Write(PathOf(path), text);
    }

    public void Move(string from, string to)
    {
        CreateFolderOf(PathOf(to));
        Directory.Move(PathOf(from), PathOf(to));
        DurableFiles.SyncName(PathOf(to));
        DurableFiles.SyncName(PathOf(from));
    }

    public void Delete(string path)
    {
        bool existed = Exists(path);
        OwnFiles.Delete(directory, [path]);
        OwnFiles.DeleteIfEmpty(PathOf(path));
        if (existed)
        {
            DurableFiles.SyncName(PathOf(path));
        }
    }

    public void DeleteTree(string folder)
    {
        if (Directory.Exists(PathOf(folder)))
        {
            Directory.Delete(PathOf(folder), recursive: true);
        }
    }

    public void SyncTree(string folder) => Array.ForEach(
        Directory.GetDirectories(PathOf(folder), "*", SearchOption.AllDirectories), DurableFiles.SyncDirectory);

    public IDisposable? TryHold(string lockFile) => MachineDirectory.TryHold(directory, lockFile);

    /// <summary>
    /// The directory itself is locked, which needs no file. Only Linux has commands beside a service.
    /// </summary>
    public IDisposable LockRecord()
    {
        PrivateFiles.CreateDirectory(directory);
        SafeFileHandle handle = DurableFiles.OpenDirectory(directory);
        while (Platform.UsesLinuxCalls && LinuxCalls.Lock(handle, Exclusive) != 0)
        {
            if (Marshal.GetLastPInvokeError() is not LinuxCalls.Interrupted and var errno)
            {
                handle.Dispose();
                throw new IOException($"flock {directory}: {Marshal.GetPInvokeErrorMessage(errno)}", errno);
            }
        }

        return handle;
    }

    private static void CreateFolderOf(string path)
    {
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        if (!Directory.Exists(folder))
        {
            PrivateFiles.CreateDirectory(folder);
            DurableFiles.SyncName(folder);
        }
    }
}
