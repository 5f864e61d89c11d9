using Microsoft.Extensions.Logging;

namespace Keelson.Remote.Calls;

internal static partial class RemoteLogMessages
{
    [LoggerMessage(1, LogLevel.Warning, "the server {Server} has failed a call; trying the next: {Reason}")]
    public static partial void ServerFailed(this ILogger logger, Uri server, string reason);

    [LoggerMessage(2, LogLevel.Information, "the server {Server} responds again")]
    public static partial void ServerRecovered(this ILogger logger, Uri server);
}
