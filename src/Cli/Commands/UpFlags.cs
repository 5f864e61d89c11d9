using System.CommandLine;
using System.Net;
using Keelson.Cli.Flags;
using Keelson.Controllers.Balancers;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Stores;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Commands;

/// <summary>The flags of <c>keelson up</c>.</summary>
internal static class UpFlags
{
    private const int SimulatedNodes = 3;
    private const int SimulatedNodesMax = 5000;

    private static readonly Option<BalancerAddresses?> Balancers = BalancerRangeFlag.Create(
        $"With a real node it is otherwise {BalancerRangeFlag.ForOneMachine}, which only nodes and pods reach.");

    private static readonly Option<bool> WithoutProvisioner = ControllersCommand.WithoutProvisioner();

    private static readonly RemoteStoreFlags RemoteStore = new(Define.Flag<string>(
        StoreEndpoints.FlagName, "Comma-separated URLs of an external etcd or Keelson store to use."));

    private static readonly Option<string> DataDirectory = Define.DataDirectory();

    private static readonly Option<int> Port = Define.Port<int>(
        "--api-port", "The API server's port; 0 for a free one.")
        .WithDefault(ApiFlags.DefaultPort)
        .Shared(FlagSharing.Masters);

    private static readonly Option<int?> StorePort = Define.Port<int?>(
        "--store-port",
        "Where the store listens on 127.0.0.1 besides its socket; only for holders of pki/store-client.crt.");

    private static readonly Option<string> Level = Define.LogLevel();
    private static readonly Option<string> Runtime = NodeCommand.RuntimeEndpoint("");

    private static readonly Option<bool> KeepsPods =
        Define.Flag<bool>("--keep-pods", "Containers go on when this program ends, and the next start finds them.");

    private static readonly Option<int> Nodes = new Option<int>("--simulated-nodes")
    {
        Description = "Nodes whose containers are simulated: pods are placed, start and end, but run nothing.",
        DefaultValueFactory = static result => result.GetValue(Runtime) is { Length: > 0 } ? 0 : SimulatedNodes,
    }.Between(0, SimulatedNodesMax, $"0 to {SimulatedNodesMax}");

    private static readonly Option<bool> WithoutControllers = Define.Flag<bool>(
        "--disable-controllers", "Objects are stored, but nothing acts on them.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<bool> WithoutScheduler =
        Define.Flag<bool>("--disable-scheduler", "Pods wait for another scheduler.").Shared(FlagSharing.Masters);

    private static readonly Option<IReadOnlyList<IPNetwork>?> Pods = ClusterCidrFlag.Create(
        $"The addresses of all pods, otherwise {ControlPlaneOptions.DefaultPodRange}; for dual stack one network of "
        + "each family.");

    private static readonly NetworkFlags Network = new(hasAll: true, hasPages: false);
    private static readonly NodePodFlags NodePods =
        new(isServer: static flags => Systemd.IsService || MasterFlags.ReadJoined(flags), takesOver: false);

    /// <summary>The flags that joining machines inherit.</summary>
    public static SharedFlags Shared => field ??= FlagInheritance.Of(UpCommand.Create());

    public static void AddTo(Command command)
    {
        Option[] all =
        [
            DataDirectory, Port, StorePort, Level, Runtime, KeepsPods, Nodes, WithoutControllers, WithoutScheduler,
            Pods, Balancers, CloudFlags.Config, WithoutProvisioner, AddressTrackingFlag.JoinedDirectory,
        ];
        Array.ForEach(all, command.Options.Add);
        ApiFlags.AddTo(command);
        Network.AddTo(command);
        NodePods.AddTo(command);
        MasterStoreFlags.AddTo(command);
        AutoscalerFlags.AddTo(command);
        MasterFlags.AddTo(command);
        RemoteStore.AddTo(command);
    }

    /// <exception cref="IOException">A certificate for the external store cannot be read.</exception>
    public static ControlPlaneOptions Read(ParseResult flags)
    {
        string directory = ReadDirectory(flags);
        var options = new ControlPlaneOptions
        {
            DataDirectory = directory,
            Name = MasterFlags.ReadName(flags),
            Listen = new IPEndPoint(ApiAddressFlags.ReadBound(flags), flags.GetRequiredValue(Port)),
            Address = MasterFlags.FindAddress(flags),
            ConfigureApiServer =
                api => api.WithFlags(flags) with { AdvertisedAddress = MasterFlags.FindAdvertised(flags) },
            Store = ReadStore(flags),
            ExternalStore = RemoteStore.ReadServers(flags).Length > 0 ? RemoteStore.Read(flags) : null,
            StorePort = flags.GetValue(StorePort),
            PeerPort = MasterFlags.ReadPeerPort(flags),
            HasJoined = MasterFlags.ReadJoined(flags),
            HasControllers = !flags.GetValue(WithoutControllers),
            HasScheduler = !flags.GetValue(WithoutScheduler),
            HasProvisioner = !flags.GetValue(WithoutProvisioner),
            SimulatedNodes = flags.GetValue(Nodes),
            Node = flags.GetRequiredValue(Runtime) is { Length: > 0 } runtime ? ReadNode(flags, runtime) : null,
            PodRanges = flags.GetValue(Pods) ?? [ControlPlaneOptions.DefaultPodRange],
            BalancerPool = flags.GetValue(Balancers) ?? DefaultPool(flags.GetRequiredValue(Runtime)),
            CloudConfig = flags.GetValue(CloudFlags.Config),
            Autoscalers = AutoscalerFlags.Read(flags),
            SharedFlags = FlagInheritance.Of(flags.CommandResult.Command),
            ClusterFlags = FlagInheritance.Read(flags),
        };
        bool hasDefaultAddress = options.IsRealMachine && MasterFlags.HasDefaultAddress(flags);
        return options with
        {
            AddressTracking = AddressTrackingFlag.Read(flags, directory, hasDefaultAddress),
            StartArguments =
                options.HasJoined ? null : StartCommandHint.Of(directory, Environment.GetCommandLineArgs()[1..]),
        };
    }

    /// <summary>Null unless flags contradict each other.</summary>
    public static string? Validate(ParseResult flags, ControlPlaneOptions options) =>
        ServiceRangeFlags.FindOverlap(flags, options.PodRanges)
        ?? BalancerRangeFlag.FindOverlap(options.BalancerPool, [.. options.PodRanges, .. ServiceRangeFlags.Read(flags)])
        ?? options.ExternalStore switch
        {
            null when MasterStore.OnSocket(options).Validate() is { Count: > 0 } errors => string.Join('\n', errors),
            not null when MasterStoreFlags.FindGiven(flags) is { } name =>
                $"{name} is for a store of its own: with {StoreEndpoints.FlagName}, give it to that store",
            _ => null,
        };

    private static StoreServerOptions ReadStore(ParseResult flags) => new StoreServerOptions
    {
        LogLevel = flags.GetRequiredValue(Level),
        ForceNewCluster = MasterFlags.ReadForceNewCluster(flags),
    }.WithMasterFlags(flags);

    private static MachineNodeOptions ReadNode(ParseResult flags, string runtime) =>
        NodePods.Read(flags, new MachineNodeOptions(MasterFlags.ReadName(flags), runtime)
        {
            DataDirectory = ReadDirectory(flags),
            Network = Network.Read(flags),
            EndsPods = !flags.GetValue(KeepsPods),
        });

    private static string ReadDirectory(ParseResult flags) => Path.GetFullPath(flags.GetRequiredValue(DataDirectory));

    /// <summary>No pool without a container runtime: simulated nodes cannot forward traffic.</summary>
    private static BalancerAddresses? DefaultPool(string runtime) =>
        runtime.Length > 0 ? BalancerAddresses.Parse(BalancerRangeFlag.ForOneMachine) : null;
}
