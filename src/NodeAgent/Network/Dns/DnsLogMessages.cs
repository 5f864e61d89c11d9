using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>All log messages of the name server. No client can cause many of them.</summary>
internal static partial class DnsLogMessages
{
    [LoggerMessage(4071, LogLevel.Warning, "pods find no names outside the cluster until the file names a resolver")]
    public static partial void NoResolvers(this ILogger logger, string path, string reason);

    [LoggerMessage(4072, LogLevel.Warning, "no resolver answers, so pods cannot look up names outside the cluster")]
    public static partial void ResolversUnreachable(this ILogger logger, string resolvers);

    [LoggerMessage(4073, LogLevel.Error, "a DNS query failed by a fault of this program; further ones are not logged")]
    public static partial void QueryFailed(this ILogger logger, Exception exception);
}
