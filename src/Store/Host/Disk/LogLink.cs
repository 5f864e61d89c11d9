using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// The link between a data directory and its log directory, kept in both (docs/formats/log.md). A wrong or empty
/// directory must never be taken for the log: acknowledged writes would be lost.
/// </summary>
/// <param name="Id">
/// The same in both directories, and new with each move; empty while the log is in the data directory.
/// </param>
/// <param name="Other">The path of the other directory.</param>
/// <param name="NextId">In the data directory: the id of a move that has begun.</param>
internal sealed record LogLink(string Id, string Other, string NextId)
{
    public const string InData = "wal-dir";
    public const string InLog = "data-dir";

    public static LogLink None { get; } = new("", "", "");

    /// <exception cref="IOException">The file is damaged.</exception>
    public static LogLink Read(string directory, string name) => NoteFile.Read(directory, name) switch
    {
        null => None,
        [string id, string other, string next] => new(id, other, next),
        string[] lines => throw new IOException(
            $"{Path.Combine(directory, name)} is damaged: expected 3 lines, found {lines.Length}. "
            + "Restore it from a copy"),
    };

    public void Write(IDisk disk, string name) => NoteFile.Write(disk, name, Id, Other, NextId);
}
