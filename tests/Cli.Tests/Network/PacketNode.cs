using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Network;

/// <summary>
/// A machine on which <c>keelson proxy</c> provides the whole network. Tests stand in for its runtime.
/// </summary>
internal sealed class PacketNode : IDisposable
{
    private readonly PacketCluster _cluster;
    private readonly string _folder;
    private readonly List<PacketPod> _pods = [];

    public PacketNode(PacketCluster cluster, NetworkNamespace machine, string name, string[] addresses)
    {
        _cluster = cluster;
        _folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, name)).FullName;
        (Machine, Name, Addresses) = (machine, name, addresses);
        File.WriteAllText(Path.Combine(_folder, "resolv.conf"), "");
        Proxy = Start();
    }

    public NetworkNamespace Machine { get; }

    public string Name { get; }

    /// <summary>IPv4, then IPv6.</summary>
    public IReadOnlyList<string> Addresses { get; }

    public KeelsonProcess Proxy { get; private set; }

    /// <summary>Kills the program and starts it again.</summary>
    public async Task RestartAsync()
    {
        await Proxy.KillAsync();
        Proxy.Dispose();
        Proxy = Start();
    }

    /// <summary>The pod has the label app with its name.</summary>
    public async Task<PacketPod> AddPodAsync(string name, params ContainerPort[] ports)
    {
        var network = new NetworkNamespace();
        var pod = new PacketPod(name, Name, network, await AttachAsync(name, network));
        _pods.Add(pod);
        Pod stored = await _cluster.Client.CreateAsync(new Pod
        {
            Metadata = { Namespace = "default", Name = name, Labels = new() { ["app"] = name } },
            Spec = { NodeName = Name, Containers = [new() { Name = "main", Image = "none", Ports = [.. ports] }] },
        });
        stored.Status.PodIP = pod.Addresses[0];
        stored.Status.PodIPs = [.. pod.Addresses.Select(static address => new PodIP { Ip = address })];
        await _cluster.Client.UpdateStatusAsync(stored);
        return pod;
    }

    public void Dispose()
    {
        Proxy.Dispose();
        _pods.ForEach(static pod => pod.Dispose());
        // wireguard-go would keep the network alive.
        foreach (Match link in Regex.Matches(Machine.Ip("link"), @"wgkeel\w+"))
        {
            Machine.Ip($"link delete {link.Value}");
        }

        Machine.Dispose();
    }

    private KeelsonProcess Start() => PacketCluster.Start(
        Machine, "proxy", "--kubeconfig", Path.Combine(_cluster.Folder, "admin.kubeconfig"), "--log-level", "debug",
        "--hostname-override", Name, "--pod-network", _cluster.PodNetwork, "--dns", "--network-policy",
        "--root-dir", _folder, "--cni-conf-dir", Path.Combine(_folder, "net.d"),
        "--cni-bin-dir", Path.Combine(_folder, "bin"), "--resolv-conf", Path.Combine(_folder, "resolv.conf"));

    /// <summary>Calls the plugin that the node has installed, as a runtime does.</summary>
    private async Task<string[]> AttachAsync(string name, NetworkNamespace network)
    {
        string[] FindFiles() => Directory.GetFiles(_folder, "*.conflist", SearchOption.AllDirectories);

        await _cluster.UntilAsync(() => Task.FromResult(FindFiles()), static () => Is.Not.Empty);
        JsonNode list = JsonNode.Parse(await File.ReadAllTextAsync(FindFiles()[0]))!;
        JsonNode plugin = list["plugins"]![0]!;
        (plugin["name"], plugin["cniVersion"]) = ($"{list["name"]}", $"{list["cniVersion"]}");
        string result = Machine.Execute(
            "env",
            [
                "CNI_COMMAND=ADD", $"CNI_CONTAINERID={name}", $"CNI_NETNS={network.Path}", "CNI_IFNAME=eth0",
                $"CNI_PATH={_folder}/bin", $"{_folder}/bin/{plugin["type"]}",
            ],
            plugin.ToJsonString());
        return [.. JsonNode.Parse(result)!["ips"]!.AsArray()
            .Select(static item => $"{item!["address"]}".Split('/')[0])];
    }
}
