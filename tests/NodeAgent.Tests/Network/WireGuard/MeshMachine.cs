using System.Globalization;
using System.Net;
using Keelson.Client.Caches;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.NodeAgent.Tests.Network.WireGuard;

/// <summary>A <see cref="RoutedMachine"/> with WireGuard, whose loops the test drives.</summary>
internal sealed class MeshMachine : IDisposable
{
    private readonly WireGuardOptions _options;
    private readonly SharedInformer<Node> _nodes;
    private PodNetwork? _routes;
    private WireGuardNetwork? _mesh;

    public MeshMachine(RoutedMachine machine, TestCluster cluster, SharedInformer<Node> nodes, TimeProvider time)
    {
        (Machine, _nodes) = (machine, nodes);
        _options = new WireGuardOptions
        {
            NodeName = Name,
            Nodes = nodes,
            Client = cluster.ClientOf(Name),
            DataDirectory = machine.Folder,
            OnNode = machine.Network.Run,
            CommandPrefix = ["nsenter", $"--net={machine.Network.Path}"],
            Resolve = (name, _) => Task.FromResult<IPAddress[]>([IPAddress.Parse(Names[name])]),
            Time = time,
            Logger = machine,
        };
        Devices = MeshDevices.Of(Name, machine.Folder);
    }

    public RoutedMachine Machine { get; }

    public MeshDevices Devices { get; }

    /// <summary>The address that each DNS name has here.</summary>
    public Dictionary<string, string> Names { get; } = [];

    public string Name => Machine.Node.Metadata.Name;

    public NetworkNamespace Network => Machine.Network;

    public NetworkNamespace Pod => Machine.Pod;

    /// <summary>Those of its pod: IPv4, then IPv6.</summary>
    public string[] Addresses { get; private set; } = [];

    /// <summary>Such as "1 direct, node2 via node9, node3 silent".</summary>
    public string Peers => PeerReport.Find(Machine.Folder) is not { } report ? "" : string.Join(", ", (string[])
    [
        $"{report.DirectCount} direct",
        .. report.Relayed.Select(static each => $"{each.Key} via {each.Value}"),
        .. report.Silent.Select(static name => $"{name} silent"),
    ]);

    /// <summary>The peers whose addresses are not theirs in this machine's network.</summary>
    public IEnumerable<string> Misleading => _mesh!.Misleading.Select(static each => each.Node);

    /// <summary>Begins as a new process does.</summary>
    public void Start(PodNetworkMode mode = PodNetworkMode.WireGuard) => (_routes, _mesh) = (
        new PodNetwork(Machine.OptionsFor(_nodes, mode)),
        mode == PodNetworkMode.WireGuard ? new WireGuardNetwork(_options) : null);

    /// <summary>Begins as after a reboot while no master answers: without routes, and knowing no node.</summary>
    public void StartAlone()
    {
        Network.Execute("ip", ["-4", "route", "flush", "proto", $"{RouteWriter.Protocol}"]);
        Network.Execute("ip", ["-6", "route", "flush", "proto", $"{RouteWriter.Protocol}"]);
        new PodNetwork(Machine.OptionsFor(_nodes, PodNetworkMode.WireGuard)).Sync([]);
    }

    public void Stop() => (_routes, _mesh) = (null, null);

    public Task WithdrawAsync() => new WireGuardNetwork(_options).WithdrawAsync(CancellationToken.None);

    public Task StayOutAsync(CancellationToken stop) => new WireGuardNetwork(_options).StayOutAsync(stop);

    public async Task StepAsync()
    {
        _routes?.Sync(_nodes.Lister.List());
        if (Addresses.Length == 0)
        {
            Addresses = Machine.StartPod();
        }

        if (_mesh is not null)
        {
            await _mesh.StepAsync(CancellationToken.None);
        }
    }

    public string Wg(string arguments) => Network.Execute("wg", arguments.Split(' '));

    /// <summary>The processes that run its devices; none if the kernel does.</summary>
    public int[] FindProcesses() =>
    [
        .. Network.Execute("sh", ["-c", $"pgrep -f '[w]ireguard-go ({Devices.Direct}|{Devices.Relayed})$' || true"])
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static id => int.Parse(id, CultureInfo.InvariantCulture)),
    ];

    public void Dispose()
    {
        Network.Run(static () =>
        {
            using var kernel = new NodeAgent.Network.Netlink.KernelNetwork();
            DeviceWriter.RemoveOthers(kernel, kept: null);
        });
        Machine.Dispose();
    }
}
