using Keelson.Store;
using Microsoft.Extensions.Logging;

namespace Keelson.Caching;

/// <summary>No message has a key or a tag, which may hold personal data.</summary>
internal static partial class CacheLogMessages
{
    [LoggerMessage(
        1, LogLevel.Warning,
        "the cache cannot follow its store. If that lasts for {StalenessMax}, each call runs its factory")]
    public static partial void CacheStoreLost(this ILogger logger, Exception exception, TimeSpan stalenessMax);

    [LoggerMessage(2, LogLevel.Information, "the cache follows its store again")]
    public static partial void CacheStoreBack(this ILogger logger);

    [LoggerMessage(3, LogLevel.Warning, "the cache may have missed removals, so this instance empties its memory")]
    public static partial void RemovalsMissed(this ILogger logger, Exception exception);

    [LoggerMessage(4, LogLevel.Warning, "a removal from the cache has failed, and is repeated until it succeeds")]
    public static partial void RemovalOwed(this ILogger logger, Exception exception);

    [LoggerMessage(5, LogLevel.Warning, "an entry of the cache could not be read, so it counts as missing")]
    public static partial void EntryNotRead(this ILogger logger, Exception exception);

    [LoggerMessage(6, LogLevel.Warning, "an entry of the cache could not be written to the store")]
    public static partial void EntryNotWritten(this ILogger logger, Exception exception);

    [LoggerMessage(
        7, LogLevel.Error,
        "expected a value of at most {BytesMax} bytes, found {Bytes}, so it is not cached: raise MaximumPayloadBytes")]
    public static partial void ValueTooLarge(this ILogger logger, long bytesMax, int bytes);

    [LoggerMessage(
        8, LogLevel.Error,
        "expected a key of 1 to {LengthMax} characters without control characters, and no half of a surrogate pair in "
        + "it or its tags; found another, so the value is not cached")]
    public static partial void KeyRefused(this ILogger logger, int lengthMax);

    public static void NoRoom(this ILogger logger, SpaceUse use, string shortage)
    {
        if (use == SpaceUse.Entries)
        {
            logger.NoRoomForEntries(shortage);
        }
        else
        {
            logger.NoRoomForRemovals(shortage);
        }
    }

    [LoggerMessage(9, LogLevel.Warning, "the cache stores no entries, so instances share no values: {Shortage}")]
    private static partial void NoRoomForEntries(this ILogger logger, string shortage);

    [LoggerMessage(
        10, LogLevel.Error, "the cache is paused in all instances, so each call runs its factory: {Shortage}")]
    private static partial void NoRoomForRemovals(this ILogger logger, string shortage);
}
