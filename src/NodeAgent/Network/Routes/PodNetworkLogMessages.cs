using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>The log messages of the pod network; templates contain no values.</summary>
internal static partial class PodNetworkLogMessages
{
    [LoggerMessage(4101, LogLevel.Information, "the pod network is ready")]
    public static partial void PodNetworkReady(this ILogger logger, string ranges, int mtu);

    [LoggerMessage(4102, LogLevel.Information, "another network plugin is installed: the pod network is left to it")]
    public static partial void PodNetworkLeft(this ILogger logger, string path);

    [LoggerMessage(4103, LogLevel.Warning, "a part of the pod network could not be set up; retrying")]
    public static partial void PodNetworkIncomplete(this ILogger logger, string reason);

    [LoggerMessage(4104, LogLevel.Information, "the path to another node's pods has a new MTU")]
    public static partial void PathMtuSet(this ILogger logger, string range, int mtu);
}
