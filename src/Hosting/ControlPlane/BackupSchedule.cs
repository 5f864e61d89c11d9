namespace Keelson.Hosting.ControlPlane;

/// <summary>How a master backs its cluster up by itself.</summary>
/// <param name="Folder">An absolute path.</param>
/// <param name="Keep">How many backups stay; at least one.</param>
internal sealed record BackupSchedule(string Folder, TimeSpan Interval, int Keep)
{
    /// <summary>Null for none.</summary>
    public IBackupCopies? Copies { get; init; }

    /// <summary>The file with the key that encrypts them; null for none.</summary>
    public string? KeyFile { get; init; }

    /// <summary>What a backup leaves free on its disk; null to go by the disk's size.</summary>
    public long? FreeBytesMin { get; init; }
}
