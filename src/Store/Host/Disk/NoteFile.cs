using System.Text;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;

namespace Keelson.Store.Host.Disk;

/// <summary>A few lines of text in a store's directory, which people can read too.</summary>
internal static class NoteFile
{
    private const int FileBytesMax = 64 << 10;

    /// <summary>Null if there is no such file, or the disk cannot read it.</summary>
    public static string[]? Read(IDisk disk, string name)
    {
        if (!disk.List().Contains(name))
        {
            return null;
        }

        using IDiskFile file = disk.Open(name, DiskOpenMode.Existing);
        var bytes = new byte[Math.Min(file.Length, FileBytesMax)];
        try
        {
            return Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes)).Split('\n')[..^1];
        }
        catch (DiskException)
        {
            return null;
        }
    }

    /// <summary>Removes the file durably, if there is one.</summary>
    public static void Delete(IDisk disk, string name)
    {
        if (disk.List().Contains(name))
        {
            disk.Delete(name);
            disk.Sync();
        }
    }

    /// <summary>Like <see cref="Write"/>, for a note that must not stop a store whose disk is full.</summary>
    public static void WriteIfRoom(IDisk disk, string name, params string[] lines)
    {
        try
        {
            Write(disk, name, lines);
        }
        catch (DiskException exception) when (exception.Error == DiskError.Full)
        {
            // The running store knows what the note would say, and has logged it.
        }
    }

    /// <summary>Null if there is no such file.</summary>
    public static string[]? Read(string directory, string name)
    {
        string path = Path.Combine(directory, name);
        return File.Exists(path) ? BusyFiles.Retry(() => File.ReadAllLines(path)) : null;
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
