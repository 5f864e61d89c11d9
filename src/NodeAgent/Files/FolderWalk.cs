namespace Keelson.NodeAgent.Files;

/// <summary>
/// Visits a tree that containers have made and may still change. Its depth has no limit, its names need not be UTF-8,
/// and no link is followed: each entry is addressed through the descriptor of its folder.
/// </summary>
internal static class FolderWalk
{
    /// <summary>Folders below this depth are closed while their children are visited, and reopened by "..".</summary>
    private const int OpenFoldersMax = 64;

    /// <param name="enter">Gets a short path that is valid during the call. True descends, if it is a folder.</param>
    /// <param name="leave">Called for each entry that <paramref name="enter"/> accepted, after its children.</param>
    /// <exception cref="IOException">A deep folder was moved meanwhile.</exception>
    public static void Run(string root, Func<byte[], bool> enter, Action<byte[]>? leave = null)
    {
        Stack<Level> levels = [];
        byte[] PathOf(byte[] name) => levels.TryPeek(out Level? folder) ? folder.PathOf(name) : name;
        void Visit(byte[] name)
        {
            byte[] path = PathOf(name);
            if (!enter(path))
            {
                return;
            }

            if (Level.Open(name, path) is not { } child)
            {
                leave?.Invoke(path);
                return;
            }

            if (levels.Count > OpenFoldersMax)
            {
                levels.Peek().Close();
            }

            levels.Push(child);
        }

        try
        {
            Visit(NativeFiles.Text(root));
            while (levels.TryPeek(out Level? current))
            {
                if (current.Left.TryPop(out byte[]? name))
                {
                    Visit(name);
                    continue;
                }

                levels.Pop().ReturnTo(levels.FirstOrDefault());
                leave?.Invoke(PathOf(current.Name));
            }
        }
        finally
        {
            levels.ToList().ForEach(static level => level.Close());
        }
    }

    private sealed class Level(byte[] name, int descriptor, FileStatus status, List<byte[]> entries)
    {
        private int _descriptor = descriptor;

        public byte[] Name => name;

        public Stack<byte[]> Left { get; } = new(entries);

        /// <summary>
        /// Null if the entry is not a folder, or cannot be read, which must not hide the other entries.
        /// </summary>
        public static Level? Open(byte[] name, byte[] path)
        {
            int file = NativeFiles.OpenName(path);
            string opened = NativeFiles.PathOf(file);
            try
            {
                if (NativeFiles.StatusOf(opened) is { Type: FileType.Folder } status)
                {
                    return new Level(name, file, status, NativeFiles.ListFolder(NativeFiles.Text(opened)));
                }
            }
            catch (IOException)
            {
                // The folder has just been removed, or is closed to this user.
            }

            _ = NativeFiles.Close(file);
            return null;
        }

        public byte[] PathOf(byte[] entry) =>
            [.. NativeFiles.Text(NativeFiles.PathOf(_descriptor)).AsSpan(..^1), (byte)'/', .. entry];

        public void Close()
        {
            _ = NativeFiles.Close(_descriptor);
            _descriptor = -1;
        }

        public void ReturnTo(Level? parent)
        {
            bool isFound = parent is not { _descriptor: < 0 } || parent.Reopen(PathOf(NativeFiles.Text("..")));
            Close();
            if (!isFound)
            {
                throw new IOException($"the folder {NativeFiles.Show(name)} was moved while it was read");
            }
        }

        private bool Reopen(byte[] path)
        {
            _descriptor = NativeFiles.OpenName(path);
            return NativeFiles.StatusOf(NativeFiles.PathOf(_descriptor)) is { } found
                && (found.Device, found.Inode) == (status.Device, status.Inode);
        }
    }
}
