using Keelson.Machines.Cloud;
using Keelson.NodeAgent;

namespace Keelson.Cli.Flags;

/// <summary>The flags that put a cluster into a cloud, by upstream's names.</summary>
internal static class CloudFlags
{
    public static Option<string?> Config { get; } = Define.Flag<string?>(
        "--cloud-config",
        "Configuration file of the local cloud provider: zones, addresses, routes and load balancing.")
        .AsPath(ConfigPathKinds.Cloud);

    public static Option<string> Provider { get; } = Define.Text(
        "--cloud-provider", "", "Set to external to taint the node until a cloud provider initializes it.")
        .Accepting(static text => text is "" or "external", "external");

    public static Option<string> ProviderId { get; } =
        Define.Text("--provider-id", "", "ID of this machine at its cloud provider.");

    public static LocalCloudSource? ReadSource(ParseResult flags) =>
        flags.GetValue(Config) is { } path ? new(path) : null;

    /// <param name="address">The value of <c>--node-ip</c>.</param>
    public static CloudMembership? ReadMembership(ParseResult flags, string? address) =>
        flags.GetValue(Provider) is { Length: > 0 } ? new(flags.GetValue(ProviderId) ?? "", address ?? "") : null;
}
