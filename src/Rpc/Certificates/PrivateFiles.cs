namespace Keelson.Rpc.Certificates;

/// <summary>Files that only their owner can read, in a directory that only the owner can enter.</summary>
public static class PrivateFiles
{
    public static void CreateDirectory(string path) =>
        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    /// <summary>Replaces a file atomically, unless nothing would change: a start must not need disk space.</summary>
    public static void Write(string path, string text)
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        if (File.Exists(path) && File.GetUnixFileMode(path) == Private && File.ReadAllText(path) == text)
        {
            return;
        }

        string temporary = $"{path}.new";
        File.Delete(temporary);
        using (var stream = new FileStream(temporary, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = Private,
        }))
        {
            stream.Write(System.Text.Encoding.UTF8.GetBytes(text));
            stream.Flush(flushToDisk: true);
        }

        File.Move(temporary, path, overwrite: true);
    }
}
