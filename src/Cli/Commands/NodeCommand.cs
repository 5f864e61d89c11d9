using Keelson.Base.Codec;
using Keelson.Hosting;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Machines;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson node</c>: this machine as a node of any API server.</summary>
internal static class NodeCommand
{
    private static readonly KubeconfigFlags Connection = new(ComponentClients.NodeAgent);
    private static readonly NodeAccessFlags Access = new();
    private static readonly NodeServerFlags Server = new();
    private static readonly NodePodFlags Pods = new(isServer: true, takesOver: true);
    private static readonly NetworkFlags Network = new(hasAll: true, hasPages: true);
    private static readonly Option<string> Runtime = RuntimeEndpoint(ContainerRuntimes.DefaultSockets[0]);
    private static readonly Option<string> Name = Define.NodeName();
    private static readonly Option<string?> Address = Define.Flag<string?>(FlagNames.NodeIP, "IP address of the node.");

    private static readonly Option<string> Data =
        Define.Text("--root-dir", "./node-data", "Directory for volumes and other pod files.").AsPath(PathKind.Folder);

    private static readonly Option<bool> Autonomous = Define.Flag<bool>(
        "--autonomous", "Restart this node's pods without a master. Stores their Secrets on its disk.");

    public static Command Create()
    {
        var command = new Command("node", "Run the node agent, in place of the kubelet");
        command.AddFlags(HelpGroup.Common, Runtime, Name, Address, Data, UpgradeFlag.Option, SettingsFlags.OwnNames);
        Access.AddTo(command);
        command.AddFlags(HelpGroup.Node, Autonomous, CloudFlags.Provider, CloudFlags.ProviderId);
        command.AddFlags(HelpGroup.Network, PublicAddressFlag.Option);
        Server.AddTo(command);
        Pods.AddTo(command);
        Network.AddTo(command);
        Connection.AddTo(command);
        command.SetAction((flags, _) => RunAsync(flags, joined: null, settings: null));
        return command;
    }

    /// <param name="joined">See <see cref="MachineSettings.JoinedTracking"/>.</param>
    public static Task<int> RunAsync(ParseResult flags, AddressTracking? joined, RunningSettings? settings) =>
        ClusterRunner.RunHostAsync("Node", Connection, flags, (client, context) =>
        {
            string? ip = flags.GetValue(Address) is { } text ? IPText.Expand(text) : null;
            var node = new MachineNodeOptions(flags.GetRequiredValue(Name), flags.GetRequiredValue(Runtime))
            {
                Network = Network.Read(flags),
                Address = ip,
                IsAutonomous = flags.GetValue(Autonomous),
                PublicAddress = PublicAddressFlag.Read(flags),
                Cloud = CloudFlags.ReadMembership(flags, ip),
                DataDirectory = flags.GetRequiredValue(Data),
                Server = own => Server.Read(flags, flags.GetRequiredValue(Name), own),
            };
            node = Pods.Read(flags, node);
            var host = new NodeHostOptions(node, client)
            {
                Upgrades = UpgradeFlag.Read(flags, node.DataDirectory, node.EndsPods),
                Settings = settings,
                AddressTracking = joined ?? AddressTracking.Of(node.DataDirectory, hasDefaultAddress: ip is null),
            };
            host = Access.Read(flags, host);
            return async stop =>
            {
                await MachineService.RunNodeAsync(host, context, stop);
                client.Logger.LogWarnings(Systemd.NotifyLeft());
            };
        });

    public static Option<string> RuntimeEndpoint(string initial) => Define.Text(
        FlagNames.Runtime,
        initial,
        "Socket of the CRI container runtime, such as containerd, that runs pods on this machine.")
        .AsPath(PathKind.RuntimeSocket);
}
