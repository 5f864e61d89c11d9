using System.Globalization;

namespace Keelson.Hosting.Local;

/// <summary>How a master's scheduled backups stand. It records this for <c>keelson status</c>.</summary>
/// <param name="Newest">The time in the name of its cluster's newest backup; null if there is none.</param>
/// <param name="Error">Why the last attempt failed; empty if it did not.</param>
internal sealed record BackupResult(BackupFolder Folder, DateTimeOffset? Newest, string Error)
{
    /// <summary>The result of the master that last ran in a data directory; null if it makes no backups.</summary>
    public static BackupResult? Find(string directory)
    {
        if (HintFile.Backups.Read(directory) is not [var path, var master, var error, .. var rest])
        {
            return null;
        }

        var folder = new BackupFolder(path, master);
        if (rest is not [var text, ..])
        {
            // The file of an earlier release does not say which backups are its own.
            return new BackupResult(folder, folder.FindTimes("").Max(static time => (DateTimeOffset?)time), error);
        }

        bool exists = DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset newest)
            && File.Exists(folder.PathOf(newest));
        return new BackupResult(folder, exists ? newest : null, error);
    }

    public void Write(string directory, Action<string> warn) => HintFile.Backups.TryWrite(
        directory, [Folder.Folder, Folder.Master, Error.ReplaceLineEndings(" "), $"{Newest:u}"], warn);
}
