using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Proxies;

/// <summary>What the proxies log, in etcd's words where it has some.</summary>
internal static partial class ProxyLogMessages
{
    [LoggerMessage(100, LogLevel.Information, "ready to proxy client requests")]
    public static partial void ProxyReady(this ILogger logger, string address, IEnumerable<string> endpoints);

    [LoggerMessage(101, LogLevel.Warning, "deactivated endpoint")]
    public static partial void Deactivated(this ILogger logger, string address, TimeSpan interval, string error);

    [LoggerMessage(102, LogLevel.Warning, "ignoring discovered endpoint")]
    public static partial void IgnoredTarget(this ILogger logger, string endpoint, string reason);

    [LoggerMessage(103, LogLevel.Information, "the members have changed; using their addresses")]
    public static partial void Synchronized(this ILogger logger, IEnumerable<string> endpoints);

    [LoggerMessage(104, LogLevel.Information, "registered session with lease")]
    public static partial void Registered(this ILogger logger, string addr, long leaseTtl);

    [LoggerMessage(105, LogLevel.Warning, "cannot register this proxy; retrying")]
    public static partial void CannotRegister(this ILogger logger, string error);

    [LoggerMessage(106, LogLevel.Information, "finished call")]
    public static partial void Forwarded(this ILogger logger, string method, string peer, string code);
}
