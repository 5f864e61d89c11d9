using System.CommandLine;
using Keelson.Base.Codec;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Hosting;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Nodes;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson node</c>: this machine as a node of any API server.</summary>
internal static class NodeCommand
{
    public static Command Create()
    {
        var options = new KubeconfigFlags(Components.NodeAgent);
        var server = new NodeServerFlags();
        var pods = new NodePodFlags(isServer: static _ => true, takesOver: true);
        var network = new NetworkFlags(hasAll: true, hasPages: true);
        Option<string> runtime = RuntimeEndpoint(ContainerRuntimes.DefaultSockets[0]);
        Option<string> name = Define.NodeName();
        var address = Define.Flag<string?>("--node-ip", "IP address of the node.");
        Option<string> data = Define.Text("--root-dir", "./node-data", "Directory for volumes and other pod files.");
        var command = new Command("node", "Run the node agent, in place of the kubelet")
        {
            runtime, name, address, data, AddressTrackingFlag.JoinedDirectory,
        };
        var access = new NodeAccessFlags();
        access.AddTo(command);
        command.AddFlags(HelpGroup.Node, CloudFlags.Provider, CloudFlags.ProviderId);
        server.AddTo(command);
        pods.AddTo(command);
        network.AddTo(command);
        options.AddTo(command);
        command.SetAction((flags, _) => ClusterRunner.RunHostAsync("Node", options, flags, (client, context) =>
        {
            string? ip = flags.GetValue(address) is { } text ? IPText.Expand(text) : null;
            var node = new MachineNodeOptions(flags.GetRequiredValue(name), flags.GetRequiredValue(runtime))
            {
                Network = network.Read(flags),
                Address = ip,
                Cloud = CloudFlags.ReadMembership(flags, ip),
                DataDirectory = flags.GetRequiredValue(data),
                Server = own => server.Read(flags, flags.GetRequiredValue(name), own),
            };
            var host = new NodeHostOptions(pods.Read(flags, node), client)
            {
                AddressTracking = AddressTrackingFlag.Read(flags, node.DataDirectory, node.Address is null),
            };
            return new NodeHost(access.Read(flags, host), context).RunAsync;
        }));
        return command;
    }

    public static Option<string> RuntimeEndpoint(string initial) => Define.Text(
        "--container-runtime-endpoint",
        initial,
        "Socket of the CRI container runtime, such as containerd, that runs pods on this machine.");
}
