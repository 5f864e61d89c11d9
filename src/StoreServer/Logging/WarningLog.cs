using System.ComponentModel;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Logging;

/// <summary>Logs the warnings from reading the options, when the log did not exist yet.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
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
