using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>The file "damage-found", which keeps a restart from forgetting damage that is not repaired yet.</summary>
internal static class DamageNote
{
    public const string FileName = "damage-found";

    public static StoreDamageException? Read(IDisk disk) => Parse(NoteFile.Read(disk, FileName));

    /// <summary>Reads the note without a lock on the directory.</summary>
    public static StoreDamageException? Read(string directory) => Parse(NoteFile.Read(directory, FileName));

    public static void Write(IDisk disk, StoreDamageException damage) =>
        NoteFile.WriteIfRoom(disk, FileName, damage.File, $"{damage.Offset}", damage.Expected, damage.Found);

    public static void Delete(IDisk disk) => NoteFile.Delete(disk, FileName);

    private static StoreDamageException? Parse(string[]? lines) =>
        lines is [var file, var place, var expected, var found]
            && long.TryParse(place, CultureInfo.InvariantCulture, out long offset)
            ? new StoreDamageException(file, offset, expected, found)
            : null;
}
