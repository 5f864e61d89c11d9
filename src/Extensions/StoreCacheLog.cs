using Microsoft.Extensions.Logging;

namespace Keelson.Extensions;

/// <summary>No message has a key, which may hold personal data.</summary>
internal static partial class StoreCacheLog
{
    [LoggerMessage(1, LogLevel.Warning, "the distributed cache stores no entries, and prolongs none: {Shortage}")]
    public static partial void NoRoomForEntries(this ILogger logger, string shortage);
}
