namespace Keelson.NodeAgent.Files;

/// <summary>Measures a folder as <c>du -x</c> does (kubernetes, pkg/volume/util/fs/fs.go: DiskUsage).</summary>
internal static class DiskUsage
{
    /// <summary>In bytes; zero if there is no such folder.</summary>
    public static long Of(string folder)
    {
        HashSet<ulong> linked = [];
        ulong? device = null;
        long sum = 0;
        bool Count(byte[] path)
        {
            if (NativeFiles.OwnStatusOf(path) is not { } file || file.Device != (device ??= file.Device))
            {
                return false;
            }

            sum += file.Links == 1 || linked.Add(file.Inode) ? file.DiskBytes : 0;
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

        return sum;
    }
}
