namespace Keelson.NodeAgent.Files;

/// <summary>
/// Changes the group of a volume's files to a pod's fsGroup (kubernetes, pkg/volume/volume_linux.go). Containers of
/// other pods may put links in the place of files at any moment, so each file is opened first, and no link is followed.
/// </summary>
internal static class GroupOwnership
{
    /// <summary>rw-rw----</summary>
    private const UnixFileMode ForFiles = (UnixFileMode)0b110_110_000;

    /// <summary>rwxrws---</summary>
    private const UnixFileMode ForFolders = (UnixFileMode)0b111_111_000 | UnixFileMode.SetGroup;

    /// <summary>Does nothing for a pod without fsGroup.</summary>
    /// <returns>
    /// Why some file could not be changed; null if all were. The pod starts all the same, as upstream: file servers
    /// refuse root, and snapshots are read-only.
    /// </returns>
    /// <exception cref="IOException">The folder is missing, or one in it was moved.</exception>
    public static string? Apply(string folder, PodSecurityContext? security, CancellationToken cancellation)
    {
        if (security?.FsGroup is not { } group)
        {
            return null;
        }

        string root = NativeFiles.Resolve(folder) ?? throw new IOException($"{folder} does not exist");
        bool isDone = security.FsGroupChangePolicy == "OnRootMismatch"
            && NativeFiles.GroupOf(root) == group && File.GetUnixFileMode(root).HasFlag(ForFolders);
        string? refusal = null;
        bool Enter(byte[] _)
        {
            cancellation.ThrowIfCancellationRequested();
            return !isDone;
        }

        // A folder is changed after its files, so that a correct root implies a finished walk.
        FolderWalk.Run(root, Enter, path => refusal = Change(path, (uint)group) ?? refusal);
        return refusal;
    }

    private static string? Change(byte[] path, uint group)
    {
        int file = NativeFiles.OpenName(path);
        try
        {
            return file < 0 ? null : TryChange(file, NativeFiles.TypeOf(NativeFiles.PathOf(file)), group);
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
