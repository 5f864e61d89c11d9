using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Logging;

/// <summary>Logs the warnings from reading the options, when the log did not exist yet.</summary>
public static class WarningLog
{
    public static void LogWarnings(this ILogger logger, IEnumerable<string> warnings)
    {
        foreach (string warning in warnings)
        {
            logger.OptionWarning(warning);
        }
    }
}
