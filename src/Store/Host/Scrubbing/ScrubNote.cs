using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Host.Scrubbing;

/// <summary>The file "scrubbed": when a scrub last found everything whole.</summary>
internal static class ScrubNote
{
    public const string FileName = "scrubbed";

    public static DateTimeOffset? Read(IDisk disk) => Parse(NoteFile.Read(disk, FileName));

    /// <summary>Reads the note without a lock on the directory.</summary>
    public static DateTimeOffset? Read(string directory) => Parse(NoteFile.Read(directory, FileName));

    public static void Write(IDisk disk, DateTimeOffset time) => NoteFile.WriteIfRoom(disk, FileName, $"{time:O}");

    private static DateTimeOffset? Parse(string[]? lines) =>
        lines is [var line] && DateTimeOffset.TryParse(line, CultureInfo.InvariantCulture, out DateTimeOffset time)
            ? time
            : null;
}
