using System.CommandLine;
using Keelson.NodeAgent;

namespace Keelson.Cli.Flags;

/// <summary>The flags that put a cluster into a cloud, by upstream's names.</summary>
internal static class CloudFlags
{
    public static Option<string?> Config { get; } = Define.Flag<string?>(
        "--cloud-config",
        "A file with the zones and addresses of machines; this one can be their router and load balancer.");

    public static Option<string> Provider { get; } = Define.Text(
        "--cloud-provider", "", "With external, the node takes no pods before its cloud has described it.")
        .Accepting(static text => text is "" or "external", "external");

    public static Option<string> ProviderId { get; } = Define.Text(
        "--provider-id", "", "With --cloud-provider: the machine's name in its cloud, if that is not the node's.");

    /// <param name="flags">The values.</param>
    /// <param name="address">Of <c>--node-ip</c>.</param>
    public static CloudMembership? ReadMembership(ParseResult flags, string? address) =>
        flags.GetValue(Provider) is { Length: > 0 } ? new(flags.GetValue(ProviderId) ?? "", address ?? "") : null;
}
