using System.CommandLine;
using System.Net;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;
using Keelson.Controllers.Balancers;

namespace Keelson.Cli.Commands;

/// <summary>The flags of <c>keelson up</c>.</summary>
internal static class UpFlags
{
    private const int ApiPort = 6443;
    private const int SimulatedNodes = 3;
    private const int SimulatedNodesMax = 5000;

    /// <summary>What the manifests of most network plugins expect.</summary>
    private static readonly IPNetwork PodAddresses = IPNetwork.Parse("10.244.0.0/16");

    private static readonly Option<BalancerAddresses?> Balancers = BalancerRangeFlag.Create(
        $"With a real node it is otherwise {BalancerRangeFlag.ForOneMachine}, which only nodes and pods reach.");

    private static readonly Option<bool> WithoutProvisioner = ControllersCommand.WithoutProvisioner();

    private static readonly RemoteStoreFlags RemoteStore = new(new Option<string>(RemoteStoreFlags.EndpointsOfUp)
    {
        Description = "The members of an etcd or a keelson store, with commas between, instead of a store of its own.",
    });

    private static readonly Option<string> DataDirectory = MachineTool.DataDirectory();

    private static readonly Option<int> Port =
        RoleOptions.Port<int>("--api-port", "The API server's port; 0 for a free one.");

    private static readonly Option<int?> StorePort = RoleOptions.Port<int?>(
        "--store-port",
        "Where the store listens on 127.0.0.1 besides its socket; only for holders of pki/store-client.crt.");

    private static readonly Option<string?> Tokens = RoleOptions.TokenFile();
    private static readonly Option<string> Level = RoleOptions.LogLevel();
    private static readonly Option<string> Runtime = NodeCommand.RuntimeEndpoint("");

    private static readonly Option<bool> KeepsPods = new("--keep-pods")
    {
        Description = "Containers go on when this program ends, and the next start finds them.",
    };

    private static readonly Option<int> Nodes = new Option<int>("--simulated-nodes")
    {
        Description = "Nodes whose containers are simulated: pods are placed, start and end, but run nothing.",
        DefaultValueFactory = static result => result.GetValue(Runtime) is { Length: > 0 } ? 0 : SimulatedNodes,
    }.Between(0, SimulatedNodesMax, $"0 to {SimulatedNodesMax}");

    private static readonly Option<bool> WithoutControllers = new("--disable-controllers")
    {
        Description = "Objects are stored, but nothing acts on them.",
    };

    private static readonly Option<bool> WithoutScheduler = new("--disable-scheduler")
    {
        Description = "Pods wait for another scheduler.",
    };

    private static readonly Option<IReadOnlyList<IPNetwork>?> Pods = ClusterCidrFlag.Create(
        $"The addresses of all pods, otherwise {PodAddresses}; for dual stack one network of each family.");

    private static readonly NetworkFlags Network = new(hasAll: true, hasPages: false);
    private static readonly NodePodFlags NodePods =
        new(isServer: static flags => Systemd.IsService || MasterFlags.ReadJoined(flags), takesOver: false);

    public static void AddTo(Command command)
    {
        Port.DefaultValueFactory = static _ => ApiPort;
        Option[] all =
        [
            DataDirectory, Port, StorePort, Tokens, Level, Runtime, KeepsPods, Nodes, WithoutControllers,
            WithoutScheduler, ServiceRangeFlags.Addresses, ServiceRangeFlags.NodePorts, Pods, ApiAddressFlags.Bound,
            ApiAddressFlags.Advertised, ApiAddressFlags.Names, ApiAddressFlags.InsecureNodes, Balancers,
            CloudFlags.Config, WithoutProvisioner, AdmissionFlags.Disabled,
        ];
        Array.ForEach(all, command.Options.Add);
        Network.AddTo(command);
        NodePods.AddTo(command);
        MasterStoreFlags.AddTo(command);
        RetentionFlags.AddTo(command);
        AutoscalerFlags.AddTo(command);
        AccessFlags.AddTo(command);
        FlowFlags.AddTo(command);
        AuditFlags.AddTo(command);
        EncryptionFlags.AddTo(command);
        MasterFlags.AddTo(command);
        RemoteStore.AddTo(command);
    }

    public static UpSettings Read(ParseResult flags) => new(
        ReadDirectory(flags),
        flags.GetRequiredValue(Port),
        flags.GetValue(StorePort),
        flags.GetValue(Tokens),
        flags.GetRequiredValue(Level))
    {
        Flags = flags,
        RemoteStore = RemoteStore,
        ControlPlane = new ControlPlaneOptions
        {
            Name = MasterFlags.ReadName(flags),
            Address = MasterFlags.FindAddress(flags),
            HoldsElections = MasterFlags.FindAddress(flags) is not null || RemoteStore.ReadServers(flags).Length > 0,
            HasJoined = MasterFlags.ReadJoined(flags),
            HasControllers = !flags.GetValue(WithoutControllers),
            HasScheduler = !flags.GetValue(WithoutScheduler),
            HasProvisioner = !flags.GetValue(WithoutProvisioner),
            SimulatedNodes = flags.GetValue(Nodes),
            RuntimeEndpoint = flags.GetRequiredValue(Runtime),
            CheckRuntime = stop => NodePods.CheckRuntimeAsync(
                flags, flags.GetRequiredValue(Runtime), ReadDirectory(flags), stop),
            HasRunBefore = File.Exists(Path.Combine(ReadDirectory(flags), ClusterFlagsFile.Name)),
            EndsPods = !flags.GetValue(KeepsPods),
            ConfigureNode = node => NodePods.Read(flags, node),
            PodRanges = flags.GetValue(Pods) ?? [PodAddresses],
            BalancerPool = flags.GetValue(Balancers) ?? DefaultPool(flags.GetRequiredValue(Runtime)),
            Network = Network.Read(flags),
            CloudConfig = flags.GetValue(CloudFlags.Config),
            Autoscalers = AutoscalerFlags.Read(flags),
        },
    };

    private static string ReadDirectory(ParseResult flags) => Path.GetFullPath(flags.GetRequiredValue(DataDirectory));

    /// <summary>No pool without a container runtime: simulated nodes cannot forward traffic.</summary>
    private static BalancerAddresses? DefaultPool(string runtime) =>
        runtime.Length > 0 ? BalancerAddresses.Parse(BalancerRangeFlag.ForOneMachine) : null;
}
