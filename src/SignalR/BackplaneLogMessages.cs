using Microsoft.Extensions.Logging;

namespace Keelson.SignalR;

internal static partial class BackplaneLogMessages
{
    [LoggerMessage(
        1, LogLevel.Error,
        "the store has not confirmed {Count} messages of {Hub}, so other instances may not get them")]
    public static partial void BatchNotWritten(this ILogger logger, Exception exception, int count, string hub);

    [LoggerMessage(2, LogLevel.Warning, "the messages of {Hub} cannot be read from the store; trying again")]
    public static partial void BatchesNotRead(this ILogger logger, Exception exception, string hub);

    [LoggerMessage(
        3, LogLevel.Error,
        "this instance may have missed messages of {Hub}, so it has closed its {Count} connections. If the store has "
        + "compacted them, keep more history")]
    public static partial void MessagesMissed(this ILogger logger, Exception exception, string hub, int count);

    [LoggerMessage(
        4, LogLevel.Warning, "this instance's key for {Hub} has expired or was deleted, so it joins the others again")]
    public static partial void InstanceKeyLost(this ILogger logger, string hub);

    [LoggerMessage(
        5, LogLevel.Warning,
        "the connection {Connection} to {Hub} is more than {BytesMax} bytes behind, so it is closed: send less, or "
        + "raise QueueBytesMax")]
    public static partial void ClientTooSlow(this ILogger logger, string connection, string hub, long bytesMax);

    [LoggerMessage(6, LogLevel.Warning, "the connection {Connection} to {Hub} has failed a write, so it is closed")]
    public static partial void ClientNotWritten(
        this ILogger logger, Exception exception, string connection, string hub);

    [LoggerMessage(
        7, LogLevel.Warning,
        "the store's history has at least {Bytes} bytes of messages of {Hub}: shorten HistoryRetention or a server's "
        + "--auto-compaction-retention, or raise HistoryWarningBytes")]
    public static partial void MessagesPileUp(this ILogger logger, long bytes, string hub);

    [LoggerMessage(
        8, LogLevel.Warning,
        "the store is at revision {Revision} and has never compacted, so it keeps all messages: set HistoryRetention, "
        + "or a server's --auto-compaction-retention")]
    public static partial void NeverCompacted(this ILogger logger, long revision);

    [LoggerMessage(
        9, LogLevel.Warning,
        "this instance could not renew its lease for {Hub}. While it cannot reach the store, its clients get no "
        + "messages from other instances")]
    public static partial void InstanceCutOff(this ILogger logger, string hub);

    [LoggerMessage(10, LogLevel.Error, "the sends of {Hub} fail: {Shortage}")]
    public static partial void NoRoomForMessages(this ILogger logger, string hub, string shortage);
}
