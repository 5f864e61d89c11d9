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
    /// <returns>
    /// Why some file could not be changed; null if all were. The pod starts all the same, as upstream: file servers
    /// refuse root, and snapshots are read-only.
    /// </returns>
    /// <exception cref="IOException">A folder cannot be read.</exception>
    public static string? Apply(string folder, PodSecurityContext? security, CancellationToken cancellation)
    {
        if (security?.FsGroup is not { } group)
        {
            return null;
        }

        string root = NativeFiles.Resolve(folder) ?? throw new IOException($"{folder} does not exist");
        bool isDone = security.FsGroupChangePolicy == "OnRootMismatch"
            && NativeFiles.GroupOf(root) == group && File.GetUnixFileMode(root).HasFlag(ForFolders);
        return isDone ? null : Change(NativeFiles.Text(root), (uint)group, depth: 0, cancellation);
    }

    /// <summary>Changes a folder after its files, so that a correct root implies a finished walk.</summary>
    private static string? Change(byte[] path, uint group, int depth, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        int file = depth <= DepthMax ? NativeFiles.OpenName(path)
            : throw new IOException($"the volume has more than {DepthMax} levels of folders");
        if (file < 0)
        {
            return null;
        }

        try
        {
            string opened = NativeFiles.PathOf(file);
            FileType? type = NativeFiles.TypeOf(opened);
            string? refusal = null;
            foreach (byte[] entry in type == FileType.Folder ? NativeFiles.ListFolder(NativeFiles.Text(opened)) : [])
            {
                refusal = Change(entry, group, depth + 1, cancellation) ?? refusal;
            }

            return TryChange(file, type, group) ?? refusal;
        }
        finally
        {
            _ = NativeFiles.Close(file);
        }
    }

    private static string? TryChange(int file, FileType? type, uint group)
    {
        try
        {
            string opened = NativeFiles.PathOf(file);
            // Read the mode first: changing the group clears the setuid and setgid bits.
            UnixFileMode? mode = type == FileType.Link ? null : File.GetUnixFileMode(opened);
            NativeFiles.SetGroup(file, group);
            if (mode is { } before)
            {
                File.SetUnixFileMode(opened, before | (type == FileType.Folder ? ForFolders : ForFiles));
            }

            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }
}
