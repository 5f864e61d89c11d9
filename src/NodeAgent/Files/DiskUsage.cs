namespace Keelson.NodeAgent.Files;

/// <summary>Measures a folder as <c>du -x</c> does (kubernetes, pkg/volume/util/fs/fs.go: DiskUsage).</summary>
internal static class DiskUsage
{
    /// <summary>In bytes; zero if there is no such folder.</summary>
    public static long Of(string folder)
    {
        Stack<byte[]> left = new([NativeFiles.Text(folder)]);
        HashSet<ulong> linked = [];
        ulong? device = null;
        long sum = 0;
        while (left.TryPop(out byte[]? path))
        {
            if (NativeFiles.OwnStatusOf(path) is not { } file || file.Device != (device ??= file.Device))
            {
                continue;
            }

            if (file.Type == FileType.Folder)
            {
                EntriesOf(path).ForEach(left.Push);
            }

            sum += file.Links == 1 || linked.Add(file.Inode) ? file.DiskBytes : 0;
        }

        return sum;
    }

    /// <summary>A folder that has just been removed, or cannot be read, must not hide the others.</summary>
    private static List<byte[]> EntriesOf(byte[] folder)
    {
        try
        {
            return NativeFiles.ListFolder(folder);
        }
        catch (IOException)
        {
            return [];
        }
    }
}
