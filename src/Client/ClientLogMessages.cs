using Microsoft.Extensions.Logging;

namespace Keelson.Client;

/// <summary>All log messages of the client; templates contain no values.</summary>
internal static partial class ClientLogMessages
{
    [LoggerMessage(2001, LogLevel.Warning, "failed to list or watch; retrying")]
    public static partial void ReflectorFailed(this ILogger logger, string kind, string reason);

    [LoggerMessage(2002, LogLevel.Debug, "the cache's resource version is too old; listing again")]
    public static partial void WatchExpired(this ILogger logger, string kind);

    [LoggerMessage(2003, LogLevel.Debug, "the server is unavailable or busy; resuming the watch later")]
    public static partial void WatchDelayed(this ILogger logger, string kind, string reason);

    [LoggerMessage(2004, LogLevel.Debug, "a watch lost its connection; resuming")]
    public static partial void WatchBroken(this ILogger logger, string kind, string reason);

    [LoggerMessage(2005, LogLevel.Warning, "a watch lasted less than a second and had no events; listing again")]
    public static partial void WatchTooShort(this ILogger logger, string kind);

    [LoggerMessage(2006, LogLevel.Error, "an informer's event handler failed; it still receives later events")]
    public static partial void HandlerFailed(this ILogger logger, Exception exception, string handler);

    [LoggerMessage(2007, LogLevel.Warning, "failed to process a key; retrying with backoff")]
    public static partial void WorkFailed(this ILogger logger, string key, string reason);

    [LoggerMessage(2008, LogLevel.Error, "an object cannot be decoded, and is ignored until it is corrected")]
    public static partial void ObjectUndecodable(this ILogger logger, string kind, string key, string reason);

    [LoggerMessage(2011, LogLevel.Information, "became leader")]
    public static partial void LeadershipWon(this ILogger logger, string lease, string identity);

    [LoggerMessage(2012, LogLevel.Error, "stopped leading: the lease could not be renewed in time")]
    public static partial void LeadershipLost(this ILogger logger, string lease, string identity);

    [LoggerMessage(2014, LogLevel.Information, "stopped leading: the master that leads the store takes over")]
    public static partial void LeadershipHandedOver(this ILogger logger, string lease, string identity);

    [LoggerMessage(2013, LogLevel.Warning, "a lease could not be read or written; retrying")]
    public static partial void LeaseFailed(this ILogger logger, string lease, string reason);

    [LoggerMessage(2021, LogLevel.Warning, "the event queue is full; dropped an event")]
    public static partial void EventDropped(this ILogger logger, string about, string reason, string message);

    [LoggerMessage(2022, LogLevel.Warning, "an event could not be written")]
    public static partial void EventFailed(this ILogger logger, string about, string reason, string fault);

    [LoggerMessage(2031, LogLevel.Warning, "the API server failed; switching to another one")]
    public static partial void ServerChanged(this ILogger logger, string server, string reason);

    [LoggerMessage(2032, LogLevel.Warning, "no API server is ready; waiting for one")]
    public static partial void NoServerReady(this ILogger logger, string reason);

    [LoggerMessage(2033, LogLevel.Warning, "an API server is ready again")]
    public static partial void ServerFound(this ILogger logger, string server);

    [LoggerMessage(2034, LogLevel.Warning, "failed to discover the API servers' addresses; retrying")]
    public static partial void ServersUnknown(this ILogger logger, string reason);
}
