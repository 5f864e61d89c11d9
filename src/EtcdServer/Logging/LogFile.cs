using System.IO.Compression;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Logging;

namespace Keelson.EtcdServer.Logging;

/// <summary>
/// A log file that is rotated when it is full, as etcd's are (gopkg.in/natefinch/lumberjack.v2): the old one gets a
/// timestamp in its name. Written by one thread at a time.
/// </summary>
public sealed class LogFile : IDisposable
{
    private const string TimeFormat = "yyyy-MM-dd'T'HH-mm-ss.fff";
    private const string Compressed = ".gz";

    private readonly string _path;
    private readonly LogRotation? _rotation;
    private readonly TimeProvider _time;
    private readonly UnixFileMode? _mode;

    /// <summary>Null after a failed rotation, until the next line.</summary>
    private FileStream? _file;

    /// <param name="path">Appended to if it exists.</param>
    /// <param name="rotation">Null to let it grow.</param>
    /// <param name="time">For the names of rotated files.</param>
    /// <param name="isPrivate">Only the owner may read the files that are made.</param>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public LogFile(string path, LogRotation? rotation, TimeProvider time, bool isPrivate = false)
    {
        _mode = isPrivate ? UnixFileMode.UserRead | UnixFileMode.UserWrite : null;
        _path = Path.GetFullPath(path);
        _rotation = rotation;
        _time = time;
        _file = Open();
    }

    private string Stem => Path.Combine(Path.GetDirectoryName(_path)!, Path.GetFileNameWithoutExtension(_path) + "-");

    private string Extension => Path.GetExtension(_path);

    /// <exception cref="IOException">The disk is full or broken.</exception>
    public void Write(ReadOnlySpan<byte> line)
    {
        _file ??= Open();
        // A pipe, such as /dev/stdout, has no length.
        if (_rotation is not null && _file is { CanSeek: true, Length: > 0 }
            && _file.Length + line.Length > (long)_rotation.Megabytes << 20)
        {
            Rotate(_file, _rotation);
        }

        _file.Write(line);
    }

    public void Dispose() => _file?.Dispose();

    /// <summary>A log collector may read by the group of a file that was made for it beforehand.</summary>
    private static void CopyPermissions(FileStream source, FileStream target)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(target.SafeFileHandle, File.GetUnixFileMode(source.SafeFileHandle));
        }

        if (OperatingSystem.IsLinux())
        {
            LinuxCalls.CopyOwner(source.SafeFileHandle, target.SafeFileHandle);
        }
    }

    private FileStream Open()
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.Append,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            // A line lost in a crash would be the one that explains it.
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = _mode;
        }

        var file = new FileStream(_path, options);
        if (OperatingSystem.IsLinux())
        {
            // .NET keeps an offset of its own, which would leave a hole after logrotate's copytruncate.
            _ = LinuxCalls.TryAppendAlways(file.SafeFileHandle);
        }

        return file;
    }

    private void Rotate(FileStream full, LogRotation rotation)
    {
        string rotated = Stem + NextTime(rotation).ToString(TimeFormat, CultureInfo.InvariantCulture) + Extension;
        // Another program may have moved the file away.
        bool isThere = File.Exists(_path);
        using (full)
        {
            _file = null;
            if (isThere)
            {
                File.Move(_path, rotated);
            }

            _file = Open();
            CopyPermissions(full, _file);
        }

        if (rotation.IsCompressed && isThere)
        {
            Compress(rotated);
        }

        DeleteOld(rotation);
    }

    private static void Compress(string file)
    {
        using (FileStream plain = File.OpenRead(file))
        using (FileStream target = File.Create(file + Compressed))
        using (var packed = new GZipStream(target, CompressionLevel.Fastest))
        {
            CopyPermissions(plain, target);
            plain.CopyTo(packed);
        }

        File.Delete(file);
    }

    private void DeleteOld(LogRotation rotation)
    {
        string[] rotated = ListRotated();
        DateTime oldest = rotation.Days > 0 ? _time.GetUtcNow().UtcDateTime.AddDays(-rotation.Days) : default;
        for (int number = 0; number < rotated.Length; number++)
        {
            bool isTooMany = rotation.Backups > 0 && number >= rotation.Backups;
            if (isTooMany || File.GetLastWriteTimeUtc(rotated[number]) < oldest)
            {
                File.Delete(rotated[number]);
            }
        }
    }

    /// <summary>
    /// The names give the order of the files. So the next one is later than all others even if the clock was set back,
    /// or it would be the first to be deleted.
    /// </summary>
    private DateTime NextTime(LogRotation rotation)
    {
        DateTime now = (rotation.HasLocalTime ? _time.GetLocalNow() : _time.GetUtcNow()).DateTime;
        DateTime earliest = ListRotated() is [var newest, ..] ? TimeOf(newest)!.Value.AddMilliseconds(1) : now;
        return now > earliest ? now : earliest;
    }

    /// <summary>The newest first.</summary>
    private string[] ListRotated() =>
    [
        .. Directory.EnumerateFiles(Path.GetDirectoryName(_path)!, $"{Path.GetFileName(Stem)}*{Extension}*")
            .Where(file => TimeOf(file) is not null).OrderDescending(StringComparer.Ordinal),
    ];

    /// <summary>The time in a rotated file's name; null for other files, which may have similar names.</summary>
    private DateTime? TimeOf(string file)
    {
        string rest = file[Stem.Length..];
        string plain = rest.EndsWith(Compressed, StringComparison.Ordinal) ? rest[..^Compressed.Length] : rest;
        return plain.EndsWith(Extension, StringComparison.Ordinal) && DateTime.TryParseExact(
            plain[..^Extension.Length], TimeFormat, CultureInfo.InvariantCulture, default, out DateTime time)
            ? time
            : null;
    }
}
