using System.Text;
using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>A few lines of text in a store's directory, which people can read too.</summary>
internal static class NoteFile
{
    /// <summary>Null if there is no such file.</summary>
    public static string[]? Read(string directory, string name)
    {
        string path = Path.Combine(directory, name);
        return File.Exists(path) ? File.ReadAllLines(path) : null;
    }

    /// <summary>Writes the file atomically and durably.</summary>
    public static void Write(IDisk disk, string name, params string[] lines)
    {
        string unfinished = name + ".new";
        if (disk.List().Contains(unfinished))
        {
            disk.Delete(unfinished);
        }

        using (IDiskFile file = disk.Open(unfinished, DiskOpenMode.New))
        {
            file.Write(0, Encoding.UTF8.GetBytes(string.Join('\n', lines) + '\n'));
            file.Sync();
        }

        disk.Rename(unfinished, name);
        disk.Sync();
    }
}
