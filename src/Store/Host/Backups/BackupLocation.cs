namespace Keelson.Store.Host.Backups;

/// <summary>A continuous backup to restore from.</summary>
/// <param name="Only">The timeline that was named; null for all.</param>
internal sealed record BackupLocation(IBackupTarget Target, TimelineName? Only = null)
{
    /// <param name="path">The directory of a backup, or of one of its timelines.</param>
    public static BackupLocation OfFolder(string path)
    {
        var named = new FolderTarget(path);
        return TimelineName.Parse(Path.GetFileName(named.Place)) is { } only
            ? new BackupLocation(new FolderTarget(Path.GetDirectoryName(named.Place)!), only)
            : new BackupLocation(named);
    }

    /// <summary>The oldest first.</summary>
    public TimelineListing[] ReadTimelines()
    {
        IEnumerable<TimelineName?> names = Only is null ? Target.ListFolders().Select(TimelineName.Parse) : [Only];
        return
        [
            .. from name in names.OfType<TimelineName>()
               let timeline = TimelineListing.Read(Target, name)
               where timeline.Moments.Length > 0
               orderby name.Begun
               select timeline,
        ];
    }

    public BackupSpan[] ListSpans() => [.. ReadTimelines().SelectMany(static timeline => timeline.ListSpans())];
}
