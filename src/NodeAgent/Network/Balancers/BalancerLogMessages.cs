using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Balancers;

/// <summary>The log messages about the addresses of load balancers; templates contain no values.</summary>
internal static partial class BalancerLogMessages
{
    [LoggerMessage(4401, LogLevel.Information, "this node announces a load balancer's address on its link")]
    public static partial void AddressTaken(this ILogger logger, string address, string link);

    [LoggerMessage(4402, LogLevel.Information, "this node no longer announces a load balancer's address")]
    public static partial void AddressReleased(this ILogger logger, string address, string link);

    [LoggerMessage(4403, LogLevel.Warning, "this node cannot announce the addresses of load balancers, which needs "
        + "root; retrying. With the label node.kubernetes.io/exclude-from-external-load-balancers, others do")]
    public static partial void AddressesNotAnnounced(this ILogger logger, string reason);

    [LoggerMessage(4404, LogLevel.Warning, "this master cannot hold the API's virtual IP, which needs root; retrying")]
    public static partial void VirtualAddressNotHeld(this ILogger logger, string address, string reason);
}
