using Keelson.ApiServer.Requests;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.WatchCache;

/// <summary>Ends the reports of stored objects that could not be read. Their readers report them anew.</summary>
internal static class UnreadableObjects
{
    private static readonly string[] Messages =
    [
        nameof(ApiLogMessages.ObjectUnreadable),
        nameof(ApiLogMessages.ObjectLeftOut),
        nameof(ApiLogMessages.GrantUnreadable),
        nameof(ApiLogMessages.LimitUnreadable),
        nameof(ApiLogMessages.FlowUnreadable),
    ];

    /// <param name="key">The key of an object that has changed; null if all are read again.</param>
    public static void Forget(ILogger logger, string? key)
    {
        foreach (string message in Messages)
        {
            logger.Recovered(message, key);
        }
    }
}
