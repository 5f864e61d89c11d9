using Keelson.Base.Tasks;

namespace Keelson.Rpc.Certificates;

/// <summary>Files that only their owner can read, in a directory that only the owner can enter.</summary>
/// <remarks>On Windows they inherit the permissions of their parent.</remarks>
public static class PrivateFiles
{
    /// <summary>The suffix of a file that is being written.</summary>
    public const string UnfinishedSuffix = DurableFiles.UnfinishedSuffix;

    public static void CreateDirectory(string path) => _ = OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    /// <summary>Replaces a file durably, unless nothing would change: a start must not need disk space.</summary>
    public static void Write(string path, string text)
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        if (File.Exists(path) && (OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == Private)
            && File.ReadAllText(path) == text)
        {
            // An earlier attempt may have ended right after its rename.
            DurableFiles.SyncName(path);
            return;
        }

        DurableFiles.Replace(path, System.Text.Encoding.UTF8.GetBytes(text), Private);
    }
}
