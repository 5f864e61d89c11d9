using System.Globalization;

namespace Keelson.Hosting.Machines;

/// <summary>The scheduled backups of one master. Masters may share a folder, and other files are left alone.</summary>
internal sealed record BackupFolder(string Folder, string Master)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z.tar'";

    /// <summary>Those of the master that last ran in a data directory; null if it makes none.</summary>
    public static (BackupFolder Folder, string Error)? Find(string directory) =>
        HintFile.Backups.Read(directory) is [var folder, var master, var error] ? (new(folder, master), error) : null;

    /// <summary>Tells <c>keelson status</c> where they are, and why the last attempt failed.</summary>
    public void Record(string directory, string error, Action<string> warn) =>
        HintFile.Backups.TryWrite(directory, [Folder, Master, error.ReplaceLineEndings(" ")], warn);

    public string PathOf(DateTimeOffset time) =>
        Path.Combine(Folder, $"{Master}-{time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}");

    /// <summary>The newest first. One from a clock that was ahead must not pass for it, and is left out.</summary>
    public DateTimeOffset[] List(DateTimeOffset now) => [.. FindTimes("").Where(time => time <= now).OrderDescending()];

    /// <summary>The times of the entries whose names are those of backups with a suffix.</summary>
    public IEnumerable<DateTimeOffset> FindTimes(string suffix)
    {
        string pattern = $"{Master}-*{suffix}";
        foreach (string path in Directory.Exists(Folder) ? Directory.GetFileSystemEntries(Folder, pattern) : [])
        {
            if (DateTimeOffset.TryParseExact(
                Path.GetFileName(path)[(Master.Length + 1)..^suffix.Length],
                TimeFormat,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out DateTimeOffset time))
            {
                yield return time;
            }
        }
    }
}
