using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>All log messages of the name server. No client can cause many of them.</summary>
internal static partial class DnsLogMessages
{
    [LoggerMessage(4071, LogLevel.Warning, "pods cannot resolve external names until the file lists a DNS server")]
    public static partial void NoResolvers(this ILogger logger, string path, string reason);

    [LoggerMessage(4072, LogLevel.Warning, "no upstream DNS server responds, so pods cannot resolve external names")]
    public static partial void ResolversUnreachable(this ILogger logger, string resolvers);

    [LoggerMessage(4073, LogLevel.Error, "internal error while handling a DNS query; further ones are not logged")]
    public static partial void QueryFailed(this ILogger logger, Exception exception);
}
