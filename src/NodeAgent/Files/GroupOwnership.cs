namespace Keelson.NodeAgent.Files;

/// <summary>
/// Changes the group of a volume's files to a pod's fsGroup (kubernetes, pkg/volume/volume_linux.go). Containers of
/// other pods may put links in the place of files at any moment, so each file is opened first, and no link is followed.
/// </summary>
internal static class GroupOwnership
{
    /// <summary>Each level holds a descriptor and a part of the stack.</summary>
    private const int DepthMax = 1000;

    /// <summary>rw-rw----</summary>
    private const UnixFileMode ForFiles = (UnixFileMode)0b110_110_000;

    /// <summary>rwxrws---</summary>
    private const UnixFileMode ForFolders = (UnixFileMode)0b111_111_000 | UnixFileMode.SetGroup;

    /// <summary>Does nothing for a pod without fsGroup.</summary>
    /// <exception cref="IOException">A file cannot be changed.</exception>
    public static void Apply(string folder, PodSecurityContext? security, CancellationToken cancellation)
    {
        if (security?.FsGroup is not { } group)
        {
            return;
        }

        string root = NativeFiles.Resolve(folder) ?? throw new IOException($"{folder} does not exist");
        if (security.FsGroupChangePolicy != "OnRootMismatch"
            || NativeFiles.GroupOf(root) != group || !File.GetUnixFileMode(root).HasFlag(ForFolders))
        {
            Change(root, (uint)group, depth: 0, cancellation);
        }
    }

    /// <summary>Changes a folder after its files, so that a correct root implies a correct tree.</summary>
    private static void Change(string path, uint group, int depth, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        int file = depth <= DepthMax ? NativeFiles.OpenName(path)
            : throw new IOException($"the volume has more than {DepthMax} levels of folders");
        if (file < 0)
        {
            return;
        }

        try
        {
            string opened = NativeFiles.PathOf(file);
            FileType? type = NativeFiles.TypeOf(opened);
            foreach (string entry in type == FileType.Folder ? Directory.EnumerateFileSystemEntries(opened) : [])
            {
                Change(entry, group, depth + 1, cancellation);
            }

            // Read the mode first: changing the group clears the setuid and setgid bits.
            UnixFileMode? mode = type == FileType.Link ? null : File.GetUnixFileMode(opened);
            NativeFiles.SetGroup(file, group);
            if (mode is { } before)
            {
                File.SetUnixFileMode(opened, before | (type == FileType.Folder ? ForFolders : ForFiles));
            }
        }
        catch (UnauthorizedAccessException exception)
        {
            throw new IOException(exception.Message, exception);
        }
        finally
        {
            _ = NativeFiles.Close(file);
        }
    }
}
