using Microsoft.Extensions.Logging;

namespace Keelson.Controllers.Loop;

/// <summary>All log messages of the controllers; templates contain no values.</summary>
internal static partial class ControllerLogMessages
{
    [LoggerMessage(3001, LogLevel.Error, "a controller failed to sync an object; retrying")]
    public static partial void PlanFailed(this ILogger logger, Exception exception, string controller, string key);

    [LoggerMessage(3002, LogLevel.Warning, "a controller's call to the API server or its cloud failed; retrying")]
    public static partial void ServerAway(this ILogger logger, string controller, string key, string reason);

    [LoggerMessage(3003, LogLevel.Warning, "API discovery failed; retrying")]
    public static partial void DiscoveryFailed(this ILogger logger, string reason);
}
