using Microsoft.Extensions.Logging;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>The log messages of an embedded store.</summary>
internal static partial class StoreLog
{
    public const string Category = "Keelson.Store";

    [LoggerMessage(1, LogLevel.Information, "Opened the store in {Directory} at revision {Revision}")]
    public static partial void Opened(this ILogger logger, string directory, long revision);

    [LoggerMessage(2, LogLevel.Information, "Closed the store in {Directory} at revision {Revision}")]
    public static partial void Closed(this ILogger logger, string directory, long revision);

    [LoggerMessage(3, LogLevel.Critical, "The store in {Directory} failed; every call ends with an error until it is "
        + "closed and opened again")]
    public static partial void Failed(this ILogger logger, Exception exception, string directory);

    [LoggerMessage(4, LogLevel.Warning, "Revisions before {Revision} were not compacted")]
    public static partial void NotCompacted(this ILogger logger, Exception exception, long revision);

    [LoggerMessage(5, LogLevel.Warning, "{Advice}")]
    public static partial void NoPrefix(this ILogger logger, string advice);

    [LoggerMessage(6, LogLevel.Critical, "In the store in {Directory}, {Damage}. Keep its backups. If that is a tree "
        + "file, open the store again to rebuild it; otherwise restore a backup")]
    public static partial void Damaged(this ILogger logger, string directory, string damage);

    [LoggerMessage(7, LogLevel.Warning, "Rebuilt the index of the store in {Directory}, because {Damage}")]
    public static partial void Rebuilt(this ILogger logger, string directory, string damage);

    [LoggerMessage(8, LogLevel.Warning, "Continuous backup of the store in {Directory}: {Trouble}")]
    public static partial void BackupWarns(this ILogger logger, string directory, string trouble);

    [LoggerMessage(
        9,
        LogLevel.Warning,
        "These settings of the section Keelson are unknown, or the program has chosen otherwise: {Names}")]
    public static partial void UnusedSettings(this ILogger logger, string names);

    [LoggerMessage(10, LogLevel.Warning, "The store and its host differ in HistoryRetention: the shorter applies")]
    public static partial void TwoRetentions(this ILogger logger);

    [LoggerMessage(11, LogLevel.Error, "In the store in {Directory}, " + Repair.IndexRebuild.RoomAdvice)]
    public static partial void RebuildLacksRoom(this ILogger logger, string directory);

    [LoggerMessage(
        12, LogLevel.Warning, "In the store in {Directory}, " + Mvcc.RevisionJump.FailureAdvice + " ({Error})")]
    public static partial void JumpFailed(this ILogger logger, string directory, StoreError error);
}
