using System.Net;
using Keelson.Base.Codec;
using Keelson.Hosting.Nodes;

namespace Keelson.Cli.Flags;

/// <summary>
/// Which parts of the network a machine provides. Names are the kubelet's and kube-proxy's where they have one.
/// </summary>
internal sealed class NetworkFlags
{
    private const string Address = "an address with a port, such as 127.0.0.1:10249, or nothing";

    private readonly Option<string> _podNetwork;

    private readonly Option<int?> _mtu = Define.Flag<int?>(
        "--pod-mtu", "MTU of pods and of the routes between them. By default nodes probe each path for it.")
        .Between(576, 65000, "576 to 65000")
        .Shared(FlagSharing.AllMachines);

    private readonly Option<bool> _services =
        Switch("--service-proxy", true, "Run the Service proxy.").Shared(FlagSharing.AllMachines);

    private readonly Option<bool> _policies;
    private readonly Option<bool> _dns;
    private readonly Option<string> _health;
    private readonly Option<string> _metrics;

    private readonly Option<string> _configuration =
        Define.Text("--cni-conf-dir", "", "CNI configuration directory. Defaults to the runtime's.")
            .AsPath(PathKind.FolderOrNone);

    private readonly Option<string> _programs =
        Define.Text("--cni-bin-dir", "", "CNI plugin directory. Defaults to the runtime's.")
            .AsPath(PathKind.FolderOrNone);

    private readonly Option<string> _servers = Define.Text(
        FlagNames.ClusterDns, "", "Comma-separated DNS server addresses for pods. Disables the built-in DNS.")
        .Accepting(static text => Split(text).All(static address => IPText.TryParse(address, out _)), "IP addresses")
        .Shared(FlagSharing.AllMachines);

    private readonly Option<string> _domain = Define.Text(
        "--cluster-domain", "cluster.local", "DNS domain of the cluster.")
        .Accepting(static text => Uri.CheckHostName(text) == UriHostNameType.Dns, "a domain such as cluster.local")
        .Shared(FlagSharing.AllMachines);

    /// <param name="hasAll">If false, only the service proxy works, unless more is asked for.</param>
    /// <param name="hasPages">The default ports for health and metrics are opened unless flags say otherwise.</param>
    public NetworkFlags(bool hasAll, bool hasPages)
    {
        _podNetwork = Define.Text(
            FlagNames.PodNetwork,
            hasAll ? "auto" : NetworkFeatures.NoPodNetwork,
            "Pod network backend: auto, routes, vxlan, wireguard, or none to use another CNI plugin. A new cluster "
            + $"with {FlagNames.PublicAddress} uses wireguard.")
            .Accepting(
                static text => text is "auto" or "routes" or "vxlan" or "wireguard" or "none",
                "auto, routes, vxlan, wireguard or none")
            .Shared(FlagSharing.AllMachines);
        _policies = Switch(FlagNames.NetworkPolicy, hasAll, "Enforce NetworkPolicies.").Shared(FlagSharing.AllMachines);
        _dns = Switch(FlagNames.Dns, hasAll, "Serve cluster DNS at the tenth address of the Service range.")
            .Shared(FlagSharing.AllMachines);
        _health = Define.Text(
            "--healthz-bind-address", hasPages ? "0.0.0.0:10256" : "", "IP:PORT for the Service proxy's /healthz.")
            .Accepting(IsAddress, Address);
        _metrics = Define.Text(
            "--metrics-bind-address", hasPages ? "127.0.0.1:10249" : "", "IP:PORT for the network's /metrics.")
            .Accepting(IsAddress, Address);
    }

    public void AddTo(Command command) =>
        command.AddFlags(
            HelpGroup.Network, _podNetwork, _configuration, _programs, _services, _policies, _dns, _servers, _domain,
            _health, _metrics, _mtu);

    public NetworkFeatures Read(ParseResult flags) => new()
    {
        PodNetwork = flags.GetRequiredValue(_podNetwork),
        PodMtu = flags.GetValue(_mtu),
        CniConfiguration = flags.GetRequiredValue(_configuration),
        CniPrograms = flags.GetRequiredValue(_programs),
        HasServices = flags.GetValue(_services),
        HasPolicies = flags.GetValue(_policies),
        HasDns = flags.GetValue(_dns) && flags.GetRequiredValue(_servers).Length == 0,
        ClusterDns = Split(flags.GetRequiredValue(_servers)),
        ClusterDomain = flags.GetRequiredValue(_domain).TrimEnd('.'),
        HealthAddress = ParseEndPoint(flags.GetRequiredValue(_health)),
        MetricsAddress = ParseEndPoint(flags.GetRequiredValue(_metrics)),
    };

    private static Option<bool> Switch(string name, bool initial, string description) => Define.Flag<bool>(
        name, initial ? $"{description} Disable with {name}=false." : description)
        .WithDefault(initial);

    private static string[] Split(string text) => [.. FlagSet.Split([text]).Select(IPText.Expand)];

    private static bool IsAddress(string text) => text.Length == 0 || ParseEndPoint(text) is { Port: > 0 };

    private static IPEndPoint? ParseEndPoint(string text) =>
        IPText.TryParseEndPoint(IPText.Expand(text), out IPEndPoint? endPoint) ? endPoint : null;
}
