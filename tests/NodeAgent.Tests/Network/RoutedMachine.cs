using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Keelson.Client.Caches;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Network.Routes;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>A node in a network namespace, with its pod network and one pod.</summary>
internal sealed class RoutedMachine : IRecoveryLog, IDisposable
{
    private readonly ConcurrentQueue<string> _log = new();

    /// <param name="lan">What it is plugged into.</param>
    /// <param name="number">Its pods have 10.244.N.0/24 and fd00:N::/64.</param>
    /// <param name="addresses">Its own, with their networks.</param>
    public RoutedMachine(TestLan lan, int number, params string[] addresses)
    {
        lan.Join(Network, addresses);
        Network.Set("ipv4/ip_forward", "0");
        Network.Set("ipv4/conf/all/rp_filter", "1");
        Node = new Node();
        Node.Metadata.Name = $"node{number}";
        Node.Spec.PodCIDRs = [$"10.244.{number}.0/24", $"fd00:{number}::/64"];
        Node.Spec.PodCIDR = Node.Spec.PodCIDRs[0];
        Node.Status.Addresses =
            [.. addresses.Select(
                static address => new NodeAddress { Type = "InternalIP", Address = address.Split('/')[0] })];
        Folders = new CniFolders(Path.Combine(Folder, "net.d"), Path.Combine(Folder, "bin"));
    }

    public NetworkNamespace Network { get; } = new();

    public NetworkNamespace Pod { get; } = new();

    public Node Node { get; }

    public string Folder { get; } = Directory.CreateTempSubdirectory("keelson-routes-").FullName;

    public CniFolders Folders { get; }

    public string ConfigurationFile => Path.Combine(Folders.Configuration, CniInstallation.FileName);

    /// <summary>The values of each message, and its text.</summary>
    public IReadOnlyCollection<string> Lines => _log;

    /// <summary>The problems that have ended.</summary>
    public ConcurrentBag<string?> Solved { get; } = [];

    /// <summary>What the pod network has put into the kernel.</summary>
    public string State => Network.Ip("link show type vxlan", "route show proto 107", "neigh show nud permanent")
        + Network.Execute("ip", ["-6", "route", "show", "proto", "107"]);

    public PodNetworkOptions OptionsFor(SharedInformer<Node> nodes, PodNetworkMode mode = PodNetworkMode.Auto) => new()
    {
        NodeName = Node.Metadata.Name,
        Mode = mode,
        Nodes = nodes,
        CniFolders = Folders,
        DataDirectory = Folder,
        FlannelFile = Path.Combine(Folder, "net-conf.json"),
        Program = "/usr/bin/env",
        OnNode = Network.Run,
        Logger = this,
    };

    /// <summary>Calls the plugin with the installed configuration; returns the pod's addresses.</summary>
    public string[] StartPod()
    {
        JsonNode list = JsonNode.Parse(File.ReadAllText(ConfigurationFile))!;
        JsonObject plugin = list["plugins"]![0]!.AsObject();
        plugin["cniVersion"] = $"{list["cniVersion"]}";
        return new CniCaller(Network, plugin).Add(Pod);
    }

    public void Dispose()
    {
        Pod.Dispose();
        Network.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Forget(string failure, string? subject) => Solved.Add(subject);

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _log.Enqueue(string.Join(
            ' ', ((IEnumerable<KeyValuePair<string, object?>>)state!).Select(static pair => pair.Value)));
}
