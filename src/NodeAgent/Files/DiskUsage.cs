namespace Keelson.NodeAgent.Files;

/// <summary>Measures a folder as <c>du -x</c> does (kubernetes, pkg/volume/util/fs/fs.go: DiskUsage).</summary>
internal static class DiskUsage
{
    /// <summary>Zero if there is no such folder.</summary>
    public static (long Bytes, long Inodes) Of(string folder)
    {
        HashSet<ulong> linked = [];
        ulong? device = null;
        (long bytes, long inodes) = (0, 0);
        bool Count(byte[] path)
        {
            if (NativeFiles.OwnStatusOf(path) is not { } file || file.Device != (device ??= file.Device))
            {
                return false;
            }

            if (file.Links == 1 || linked.Add(file.Inode))
            {
                (bytes, inodes) = (bytes + file.DiskBytes, inodes + 1);
            }

            return file.Type == FileType.Folder;
        }

        try
        {
            FolderWalk.Run(folder, Count);
        }
        catch (IOException)
        {
            // The tree has changed under the walk. The next measurement counts the rest.
        }

        return (bytes, inodes);
    }
}
