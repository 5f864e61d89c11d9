namespace Keelson.ApiServer.WatchCache;

/// <summary>What a test cluster demands of the watches. The default demands nothing.</summary>
internal sealed record WatchOverrides
{
    /// <summary>Watches that begin before this revision fail, as after a compaction.</summary>
    public Revision ExpiredBefore { get; init; }

    /// <summary>The user whose watches do not expire.</summary>
    public string ExemptUser { get; init; } = "";

    /// <summary>Watches within this process send a bookmark as soon as they reach this revision.</summary>
    public Revision BookmarkAt { get; init; }
}
