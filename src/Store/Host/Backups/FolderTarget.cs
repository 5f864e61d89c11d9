using Keelson.Base.Codec;
using Keelson.Base.Tasks;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Host.Backups;

/// <summary>A continuous backup in a directory. Only the user who writes it can enter its timelines.</summary>
internal sealed class FolderTarget(string directory) : IBackupTarget
{
    private const string UnfinishedSuffix = ".new";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly Lock _lock = new();
    private long _lackingBytes;
    private volatile int _losses;
    private string? _swept;

    public string Place { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));

    public long LackingBytes => Volatile.Read(ref _lackingBytes);

    public int Losses => _losses;

    public int ReadsAhead => 2;

    /// <summary>Given the size of the disk, returns how much of it stays free: the store may be on it too.</summary>
    public Func<long, long> KeptFreeBytes { get; init; } = static total => Math.Min(total / 5, 1L << 30);

    public static void WriteDurably(string folder, string name, ReadOnlySpan<byte> content) =>
        DurableFiles.Replace(Path.Combine(folder, name), content, suffix: UnfinishedSuffix);

    /// <summary>Whether a file is a piece, or was going to be one.</summary>
    public static bool IsPiece(string path) => PieceName.Parse(
        Path.GetExtension(path) == UnfinishedSuffix ? Path.GetFileNameWithoutExtension(path) : Path.GetFileName(path))
        is not null;

    public IReadOnlyList<string> ListFolders() =>
        [.. new DirectoryInfo(Place).EnumerateDirectories().Select(static folder => folder.Name)];

    public IReadOnlyList<(string Name, long Bytes)> List(string folder)
    {
        var timeline = new DirectoryInfo(Path.Combine(Place, folder));
        // A file may be renamed or removed during the listing.
        return timeline.Exists
            ? [.. from file in timeline.EnumerateFiles() where file.Exists select (file.Name, file.Length)]
            : [];
    }

    public bool TryRead(string folder, string name, PooledBuffer content)
    {
        try
        {
            using FileStream file = File.OpenRead(Path.Combine(Place, folder, name));
            int length = file.Length <= IBackupTarget.FileBytesMax ? (int)file.Length : 0;
            file.ReadExactly(content.GetSpan(length)[..length]);
            content.Advance(length);
            return true;
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    public void Write(string folder, string name, ReadOnlyMemory<byte> content)
    {
        string path = Path.Combine(Place, folder);
        Prepare(path);
        (long free, long total) = MeasureDisk(path);
        long kept = KeptFreeBytes(total);
        if (PieceName.Parse(name) is not { Kind: PieceKind.Changes })
        {
            // Only a new base can free the room that changes have filled.
            kept -= kept / 5;
        }

        // Some file systems over the network do not tell their size.
        long lacking = total > 0 ? Math.Max(0, kept + content.Length - free) : 0;
        Volatile.Write(ref _lackingBytes, lacking);
        if (lacking > 0)
        {
            throw new IOException(
                $"the disk of {Place} has {free >> 20} MiB left, and a continuous backup leaves {kept >> 20} MiB free");
        }

        WriteDurably(path, name, content.Span);
    }

    public void Delete(string folder, string name)
    {
        string path = Path.Combine(Place, folder, name);
        if (File.Exists(path))
        {
            File.Delete(path);
        }
    }

    private static (long Free, long Total) MeasureDisk(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            // DriveInfo refuses the path of a share. Such a disk is taken for a large one.
            return (WindowsCalls.FreeBytes(path), long.MaxValue);
        }

        var disk = DiskSpace.Of(path);
        return (disk.FreeBytes, disk.TotalBytes);
    }

    private static void Create(string path)
    {
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            return;
        }

        Create(parent);
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, Private);
        }

        DurableFiles.SyncDirectory(parent);
    }

    /// <summary>Before the first write, removes the pieces that a killed process has left unfinished.</summary>
    private void Prepare(string path)
    {
        lock (_lock)
        {
            bool isLost = _swept == path && !Directory.Exists(path);
            Create(path);
            if (isLost)
            {
                _losses++;
            }

            if (_swept != path)
            {
                Array.ForEach(Array.FindAll(Directory.GetFiles(path, $"*{UnfinishedSuffix}"), IsPiece), File.Delete);
                _swept = path;
            }
        }
    }
}
