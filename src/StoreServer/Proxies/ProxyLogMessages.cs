using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Proxies;

/// <summary>What the proxies log, in etcd's words where it has some.</summary>
internal static partial class ProxyLogMessages
{
    [LoggerMessage(100, LogLevel.Information, "ready to proxy client requests")]
    public static partial void ProxyReady(this ILogger logger, string address, IEnumerable<string> endpoints);

    [LoggerMessage(101, LogLevel.Warning, "deactivated endpoint")]
    public static partial void Deactivated(this ILogger logger, string address, TimeSpan interval, string error);

    [LoggerMessage(102, LogLevel.Warning, "ignoring discovered endpoint")]
    public static partial void IgnoredTarget(this ILogger logger, string endpoint, string reason);
}
