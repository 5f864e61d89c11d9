using System.Net;
using System.Net.Sockets;
using Keelson.ApiServer;
using Keelson.ApiServer.Addresses;

namespace Keelson.Cli.Flags;

/// <summary>From where services get their addresses and node ports, for each command that has an API server.</summary>
internal static class ServiceRangeFlags
{
    /// <summary>kube-apiserver's smallest range has eight addresses too.</summary>
    private const int HostBitsMin = 3;

    /// <summary>kube-apiserver gives out no address of a larger IPv6 network.</summary>
    private const int HostBitsMax = 64;

    public static Option<string> Addresses { get; } = Define.Text(
        FlagNames.ServiceRanges,
        ClusterRanges.DefaultServices,
        "CIDR for Service cluster IPs, or one per IP family, comma-separated.")
        .Accepting(
            static text => Parse(text) is not null,
            "a network such as 10.96.0.0/16 (at most /29) or fd00:10:96::/112 (/64 to /125), or one of each")
        .Shared(FlagSharing.Masters);

    public static Option<string> NodePorts { get; } = Define.Text(
        "--service-node-port-range", "30000-32767", "Port range for NodePort Services, inclusive.")
        .Accepting(static text => PortRange.TryParse(text, out _), "ports from 1 to 65535, such as 30000-32767")
        .Shared(FlagSharing.Masters);

    public static IPNetwork[] Read(ParseResult flags) => Parse(flags.GetRequiredValue(Addresses))!;

    public static ApiServerOptions WithServiceRanges(this ApiServerOptions options, ParseResult flags)
    {
        Base.Invariant.Require(PortRange.TryParse(flags.GetRequiredValue(NodePorts), out PortRange ports));
        return options with { ServiceRanges = Read(flags), NodePorts = ports };
    }

    /// <summary>Null unless an address could be both a service's and a pod's.</summary>
    public static string? FindOverlap(ParseResult flags, IReadOnlyList<IPNetwork> ofPods) =>
        (from services in Read(flags)
         from pods in ofPods
         where services.Contains(pods.BaseAddress) || pods.Contains(services.BaseAddress)
         select $"{Addresses.Name} {services} and --cluster-cidr {pods} overlap: use disjoint ranges")
        .FirstOrDefault();

    /// <summary>Null if the text is invalid.</summary>
    private static IPNetwork[]? Parse(string text) =>
        ClusterRanges.ParseOnePerFamily(text) is { } networks && networks.All(IsUsable) ? networks : null;

    private static bool IsUsable(IPNetwork network)
    {
        int bits = network.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? 32 : 128;
        return bits - network.PrefixLength is >= HostBitsMin and <= HostBitsMax
            && !network.BaseAddress.IsIPv4MappedToIPv6;
    }
}
