using System.Text;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// The file in a store's directory that proves a timeline to be the store's own. A restore leaves only the source's
/// name in it, so that the restored store begins a new timeline, and never prunes an earlier one.
/// </summary>
/// <param name="directory">Null for a store in memory.</param>
internal sealed class TimelineNote(string? directory)
{
    private const string FileName = "timeline";

    private string _text = "";

    public TimelineName? FindTimeline() => TimelineName.Parse(Read());

    public string? FindSource() => Read() is var text && TimelineName.IsWord(text) ? text : FindTimeline()?.Source;

    public void Write(string text)
    {
        if (directory is not null)
        {
            FolderTarget.WriteDurably(directory, FileName, Encoding.UTF8.GetBytes($"{text}\n"));
        }

        _text = text;
    }

    private string Read() => directory is null ? _text : NoteFile.Read(directory, FileName)?.FirstOrDefault() ?? "";
}
