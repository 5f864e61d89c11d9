using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Logging;

/// <summary>What the server logs about a disk that is damaged, lost or slow. See <see cref="LogMessages"/>.</summary>
internal static partial class DiskLogMessages
{
    [LoggerMessage(120, LogLevel.Error, "found damaged data; repairing this member")]
    public static partial void Repairing(this ILogger logger, string damage);

    [LoggerMessage(121, LogLevel.Warning, "repaired this member; check its disk")]
    public static partial void Repaired(this ILogger logger, string damagedFile);

    [LoggerMessage(122, LogLevel.Critical, "found damaged data, and no other member is sound; raising CORRUPT")]
    public static partial void NoSoundMember(this ILogger logger, string damage);

    [LoggerMessage(
        123, LogLevel.Critical,
        "found damaged data that a single member cannot repair; keep its backups, and restore one")]
    public static partial void DamageRemains(this ILogger logger, string damage);

    [LoggerMessage(193, LogLevel.Error, Store.Host.Repair.IndexRebuild.RoomAdvice)]
    public static partial void RebuildLacksRoom(this ILogger logger);

    [LoggerMessage(260, LogLevel.Warning, Store.Mvcc.RevisionJump.FailureAdvice)]
    public static partial void JumpFailed(this ILogger logger, Store.StoreError error);

    [LoggerMessage(190, LogLevel.Error, "the cluster may have lost writes that this member has kept")]
    public static partial void KeepsLostWrites(this ILogger logger, string folder, string cause, string advice);

    [LoggerMessage(124, LogLevel.Information, "read all files, and found them intact")]
    public static partial void Scrubbed(this ILogger logger);

    [LoggerMessage(125, LogLevel.Warning, "the identity file was missing or damaged, and is written again")]
    public static partial void MendedIdentity(this ILogger logger);

    [LoggerMessage(126, LogLevel.Error, "this member has lost its log; asking the others to replace it")]
    public static partial void LostLog(this ILogger logger, string cause);

    [LoggerMessage(128, LogLevel.Warning, "this member has a new ID, and fetches the data")]
    public static partial void ReplacedMember(this ILogger logger, string localMemberId);

    [LoggerMessage(
        129, LogLevel.Error,
        "a member refuses this one, which it has known with other data; the two do not share one history")]
    public static partial void RefusedForDirectory(this ILogger logger, string remotePeerId);

    [LoggerMessage(130, LogLevel.Warning, "a file was not written; its content is lost at the next start")]
    public static partial void NoteNotWritten(this ILogger logger, string file, string reason);

    [LoggerMessage(131, LogLevel.Error, "the disk does not respond")]
    public static partial void DiskStalls(this ILogger logger, TimeSpan waited);

    [LoggerMessage(132, LogLevel.Warning, "the disk responds again")]
    public static partial void DiskResponds(this ILogger logger);

    [LoggerMessage(
        192, LogLevel.Error, "the disk is full, so the others continue without this member: free space on it")]
    public static partial void DiskIsFull(this ILogger logger, string directory);

    [LoggerMessage(191, LogLevel.Warning, "the disk has room again, and this member has caught up")]
    public static partial void DiskHasRoom(this ILogger logger);

    [LoggerMessage(133, LogLevel.Warning, "this leader's disk is much slower than the others'; handing over")]
    public static partial void YieldsAsSlow(this ILogger logger);

    [LoggerMessage(134, LogLevel.Warning, "raised and compacted the revision for the new cluster")]
    public static partial void BumpedRevision(this ILogger logger, long revision);

    [LoggerMessage(139, LogLevel.Warning, "trouble with the continuous backup")]
    public static partial void BackupTroubled(this ILogger logger, string trouble);
}
