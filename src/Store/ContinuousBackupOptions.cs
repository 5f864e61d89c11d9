namespace Keelson.Store;

/// <summary>
/// Has a store copy its changes every five seconds, so that any moment of its recent past can be restored. No write
/// waits for that.
/// </summary>
/// <param name="Directory">Where the backup is kept, best on another machine's disk. It is created if need be.</param>
public sealed record ContinuousBackupOptions(string Directory)
{
    /// <summary>
    /// A file with at least 32 random characters, which encrypt the backup; null to leave it readable. Keep a copy
    /// elsewhere. When the file changes, earlier moments still need the former text.
    /// </summary>
    public string? KeyFile { get; init; }

    /// <summary>How far back moments can be restored at least, while the backup's disk has room.</summary>
    public TimeSpan Retention { get; init; } = TimeSpan.FromDays(2);

    /// <summary>Takes the place of <see cref="Directory"/>.</summary>
    internal IBackupTarget? Target { get; init; }

    internal TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The size before compression at which a piece is complete.</summary>
    internal int PieceBytes { get; init; } = 3 << 20;
}
