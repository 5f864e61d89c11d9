using Keelson.NodeAgent.Files;

namespace Keelson.Hosting.Local;

/// <summary>A master's folder of backups, and the key that covers all of them. Both are absolute paths.</summary>
internal sealed record KeyedFolder(string Folder, string KeyFile)
{
    /// <summary>That of the master's last start, for commands on its machine; null if it has no key.</summary>
    public static KeyedFolder? Find(string directory) =>
        HintFile.BackupKey.Read(directory) is [var folder, var key] ? new(folder, key) : null;

    public static void Record(KeyedFolder? keyed, string directory, Action<string> warn)
    {
        if (keyed is null)
        {
            File.Delete(HintFile.BackupKey.PathIn(directory));
        }
        else if (keyed != Find(directory))
        {
            HintFile.BackupKey.TryWrite(directory, [keyed.Folder, keyed.KeyFile], warn);
        }
    }

    /// <summary>Also true if a link or a second mount leads into the folder.</summary>
    /// <param name="path">The absolute path of a file, whose folder exists.</param>
    public bool Contains(string path)
    {
        string? parent = NativeFiles.Resolve(Path.GetDirectoryName(path)!);
        while (parent is not null && !NativeFiles.AreSame(parent, Folder))
        {
            parent = Path.GetDirectoryName(parent);
        }

        return parent is not null;
    }
}
