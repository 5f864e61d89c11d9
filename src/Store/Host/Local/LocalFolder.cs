namespace Keelson.Store.Host.Local;

/// <summary>
/// The folder in a store's directory through which the tool finds the running program. Whoever has the directory
/// finds it, whatever their temporary folder or their path to it is. The store's own lists of files skip folders.
/// </summary>
internal sealed class LocalFolder(string directory)
{
    public const string Name = "local-access";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _path = Path.Combine(Path.GetFullPath(directory), Name);

    private string SocketFile => Path.Combine(_path, "socket");

    private string PipeFile => Path.Combine(_path, "pipe");

    /// <summary>The caller has the directory's lock, so whatever is there is left from a killed program.</summary>
    /// <exception cref="IOException">The folder has other files, or its file system cannot protect it.</exception>
    public ILocalEndpoint Listen()
    {
        // The folder is made anew, so that it belongs to this user.
        Remove();
        try
        {
            if (OperatingSystem.IsWindows())
            {
                Directory.CreateDirectory(_path);
                return new LocalPipe(PipeFile);
            }

            UnixFileMode mode = Directory.CreateDirectory(_path, OwnerOnly).UnixFileMode;
            return (mode & (UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) == 0
                ? new LocalSocket(SocketFile)
                : throw new IOException($"its file system lets other users enter {_path}");
        }
        catch
        {
            Remove();
            throw;
        }
    }

    /// <summary>Null if no program listens.</summary>
    /// <exception cref="UnauthorizedAccessException">The folder or the program is another user's.</exception>
    public ValueTask<Stream?> ConnectAsync(CancellationToken cancellation)
    {
        if (!Directory.Exists(_path))
        {
            return default;
        }

        return OperatingSystem.IsWindows()
            ? LocalPipe.ConnectAsync(PipeFile, cancellation)
            : LocalSocket.ConnectAsync(SocketFile, cancellation);
    }

    /// <exception cref="IOException">The folder has other files, which stay.</exception>
    public void Remove()
    {
        var folder = new DirectoryInfo(_path);
        if (folder.LinkTarget is not null)
        {
            throw new IOException($"{_path} is a link");
        }

        if (folder.Exists)
        {
            // The directory may have come from another system.
            File.Delete(SocketFile);
            File.Delete(PipeFile);
            folder.Delete();
        }
    }
}
