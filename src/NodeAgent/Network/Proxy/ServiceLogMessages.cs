using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>The log messages of the service proxy; templates contain no values.</summary>
internal static partial class ServiceLogMessages
{
    [LoggerMessage(4301, LogLevel.Warning, "the rules for services, host ports and network policies cannot be written: "
        + "that needs the program nft (package nftables) and root. Pods still run; retrying")]
    public static partial void RulesNotWritten(this ILogger logger, string reason);

    [LoggerMessage(4302, LogLevel.Information, "the rules for services are written")]
    public static partial void RulesWritten(this ILogger logger);

    [LoggerMessage(4303, LogLevel.Warning, "another program changed or removed the table keelson; writing it again")]
    public static partial void TableChanged(this ILogger logger, string family);

    [LoggerMessage(4304, LogLevel.Debug, "nft refused a transaction")]
    public static partial void TransactionRefused(this ILogger logger, string reason);

    [LoggerMessage(4305, LogLevel.Warning, "a port cannot be opened; retrying")]
    public static partial void PortNotOpened(this ILogger logger, string port, string reason);

    [LoggerMessage(4306, LogLevel.Warning, "stale UDP conntrack entries may remain")]
    public static partial void FlowsNotDeleted(this ILogger logger, string reason);

    [LoggerMessage(4307, LogLevel.Warning, "a firewall of this machine cannot be opened for pods; retrying. If it "
        + "blocks them, let it accept the addresses of --cluster-cidr")]
    public static partial void FirewallNotOpened(this ILogger logger, string firewall, string reason);

    [LoggerMessage(4308, LogLevel.Warning, "this node cannot serve DNS; its pods use the machine's DNS servers")]
    public static partial void NoNameServer(this ILogger logger, string address, string reason);

    [LoggerMessage(4309, LogLevel.Warning, "a part of the pod network stays on this machine")]
    public static partial void NetworkNotRemoved(this ILogger logger, string reason);

    [LoggerMessage(4310, LogLevel.Error, "internal error in the service proxy; restarting it")]
    public static partial void ProxyFailed(this ILogger logger, Exception exception);

    [LoggerMessage(4311, LogLevel.Warning, "pods will have no DNS while this process is stopped: other nodes can "
        + "serve it only if this kernel has the module nft_socket and conntrack zones")]
    public static partial void NoDnsFailover(this ILogger logger, string reason);

    [LoggerMessage(4312, LogLevel.Warning, "this machine's rules cannot be checked; retrying. Services are still "
        + "updated. If `nft list ruleset` fails too, upgrade nftables")]
    public static partial void RulesNotChecked(this ILogger logger, string check, string reason);
}
