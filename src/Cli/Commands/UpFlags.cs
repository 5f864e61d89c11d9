using System.Net;
using Keelson.Controllers.Balancers;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Scheduling;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Commands;

/// <summary>The flags of <c>keelson up</c>.</summary>
internal static class UpFlags
{
    private const int SimulatedNodes = 3;

    private static readonly Option<BalancerAddresses?> Balancers = BalancerRangeFlag.Create(
        $"With a container runtime, defaults to {BalancerRangeFlag.ForOneMachine}, which only nodes and pods can "
        + "reach.");

    private static readonly Option<bool> WithoutProvisioner = ControllersCommand.WithoutProvisioner();

    private static readonly RemoteStoreFlags RemoteStore = new(Define.Flag<string>(
        FlagNames.StoreUrls, "Comma-separated URLs of an external etcd or Keelson store to use."));

    private static readonly Option<string> DataDirectory = Define.DataDirectory();

    private static readonly Option<int> Port = Define.Port<int>(
        FlagNames.ApiPort, "HTTPS port of the API server; 0 picks a free port.")
        .WithDefault(ClusterSettings.DefaultApiPort)
        .Shared(FlagSharing.Masters);

    private static readonly Option<int?> StorePort = Define.Port<int?>(
        "--store-port", "Also serve the store on this port of 127.0.0.1. Clients need pki/store-client.crt.");

    private static readonly Option<string> Level = Define.LogLevel();
    private static readonly Option<string> Runtime = NodeCommand.RuntimeEndpoint("");

    private static readonly Option<bool> KeepsPods =
        Define.Flag<bool>(FlagNames.KeepPods, "Leave pods running on exit. The next start adopts them.");

    private static readonly Option<int> Nodes = new Option<int>(FlagNames.SimulatedNodes)
    {
        Description = "Number of simulated nodes, whose pods run no containers. A runtime makes the default 0.",
        DefaultValueFactory = static result => result.GetValue(Runtime) is { Length: > 0 } ? 0 : SimulatedNodes,
    }.Between(0, ComponentFlags.SimulatedNodesMax, $"0 to {ComponentFlags.SimulatedNodesMax}");

    private static readonly Option<int> Devices = Define.Flag<int>(
        "--simulated-devices", $"Number of devices of the class {SimulatedDevices.Driver} on each simulated node.")
        .Between(0, SimulatedDevices.CountMax, $"0 to {SimulatedDevices.CountMax}");

    private static readonly Option<string?> Scheduling = Define.Flag<string?>(
        "--scheduler-config", "Path to a KubeSchedulerConfiguration. Give every master the same.")
        .AsPath(ConfigPathKinds.Scheduler);

    private static readonly Option<bool> WithoutControllers =
        Define.Flag<bool>(FlagNames.DisableControllers, "Do not run the controllers.").Shared(FlagSharing.Masters);

    private static readonly Option<bool> WithoutScheduler =
        Define.Flag<bool>(FlagNames.DisableScheduler, "Do not run the scheduler.").Shared(FlagSharing.Masters);

    private static readonly Option<IReadOnlyList<IPNetwork>?> Pods = ClusterCidrFlag.Create(
        $"CIDR for pods, or one per IP family, comma-separated. Defaults to {ControlPlaneOptions.DefaultPodRange}.");

    private static readonly NetworkFlags Network = new(hasAll: true, hasPages: false);
    private static readonly NodePodFlags NodePods = new(isServer: Systemd.IsService, takesOver: false);

    /// <summary>The flags that joining machines inherit.</summary>
    public static SharedFlags Shared => field ??= FlagTraits.SharedOf(UpCommand.Create());

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Common, DataDirectory, Runtime, Nodes, KeepsPods, Level, Port);
        command.AddFlags(HelpGroup.Common, Define.Config(), UpgradeFlag.Option, SettingsFlags.OwnNames);
        command.AddFlags(HelpGroup.Network, Pods, Balancers, PublicAddressFlag.Option);
        command.AddFlags(
            HelpGroup.Controllers, WithoutControllers, WithoutScheduler, WithoutProvisioner, CloudFlags.Config);
        command.AddFlags(HelpGroup.Controllers, Scheduling, Devices);
        command.AddFlags(HelpGroup.Store, StorePort);
        ApiFlags.AddTo(command);
        Network.AddTo(command);
        NodePods.AddTo(command);
        MasterStoreFlags.AddTo(command);
        AutoscalerFlags.AddTo(command);
        MasterFlags.AddTo(command);
        MasterTaskFlags.AddTo(command);
        RemoteStore.AddTo(command, HelpGroup.Store);
    }

    /// <summary>The settings of a first master.</summary>
    public static MachineSettings ReadSettings(ParseResult flags) =>
        new(ReadDirectory(flags), MachineRole.Master, flags.ReadGiven());

    /// <summary>
    /// The flags of a first master, with the default ranges for IPv6 and with WireGuard if its cluster has those, and
    /// with its name so far if its host has another now. Under a new name its node would end its pods.
    /// </summary>
    public static ParseResult WithOwnDefaults(ParseResult flags)
    {
        FlagSet given = flags.ReadGiven();
        IPAddress address = ApiAddressFlags.ReadAdvertised(flags) ?? ApiAddressFlags.ReadBound(flags);
        FlagSet defaults =
        [
            .. ClusterFamily.FindRanges(ReadDirectory(flags), given, address),
            .. PodNetworkChoice.FindDefault(ReadDirectory(flags), given),
        ];
        if (MachineDirectory.FindName(ReadDirectory(flags)) is { } name && name != MachineSettings.HostName)
        {
            defaults = [.. defaults, new(FlagNames.NodeName, name)];
        }

        return defaults.Count == 0
            ? flags
            : flags.RootCommandResult.Command.Parse(["up", .. given.WithDefaults(defaults).ToWords()]);
    }

    /// <param name="flags">The parser's values for the settings.</param>
    /// <exception cref="IOException">A certificate for the external store cannot be read.</exception>
    public static ControlPlaneOptions Read(ParseResult flags, MachineSettings settings)
    {
        bool hasJoined = settings.Join is not null;
        var options = new ControlPlaneOptions
        {
            DataDirectory = settings.DataDirectory,
            Name = MasterFlags.ReadName(flags),
            Listen = new IPEndPoint(ApiAddressFlags.ReadBound(flags), flags.GetRequiredValue(Port)),
            Address = MasterFlags.FindAddress(flags, hasJoined),
            PublicAddress = PublicAddressFlag.Read(flags),
            ConfigureApiServer =
                api => api.WithFlags(flags) with { AdvertisedAddress = MasterFlags.FindAdvertised(flags) },
            Store = ReadStore(flags),
            ExternalStore = RemoteStore.ReadServers(flags).Length > 0 ? RemoteStore.Read(flags) : null,
            StorePort = flags.GetValue(StorePort),
            PeerPort = MasterFlags.ReadPeerPort(flags),
            HasJoined = hasJoined,
            HasControllers = !flags.GetValue(WithoutControllers),
            HasScheduler = !flags.GetValue(WithoutScheduler),
            HasProvisioner = !flags.GetValue(WithoutProvisioner),
            SimulatedNodes = flags.GetValue(Nodes),
            SimulatedDevices = flags.GetValue(Devices),
            Scheduling = flags.GetValue(Scheduling) is { } file ? SchedulerSetup.Read(file).Configuration : null,
            Node = flags.GetRequiredValue(Runtime) is { Length: > 0 } runtime ? ReadNode(flags, runtime) : null,
            PodRanges = flags.GetValue(Pods) ?? [ControlPlaneOptions.DefaultPodRange],
            BalancerPool = flags.GetValue(Balancers) ?? DefaultPool(flags.GetRequiredValue(Runtime)),
            Cloud = CloudFlags.ReadSource(flags),
            Autoscalers = AutoscalerFlags.Read(flags),
            SharedFlags = FlagTraits.SharedOf(flags.CommandResult.Command),
            Cluster = new ClusterSettings(flags.ReadShared()),
            StartArguments = hasJoined ? null : settings.StartArguments,
        };
        bool hasDefaultAddress = options.IsRealMachine && MasterFlags.HasDefaultAddress(flags, hasJoined);
        var tracking = AddressTracking.Of(settings.DataDirectory, hasDefaultAddress);
        return options.WithTasks(flags) with
        {
            Upgrades = UpgradeFlag.Read(flags, settings.DataDirectory, options.Node is { EndsPods: true }),
            AddressTracking = settings.JoinedTracking ?? tracking with { Families = MasterFlags.FindFamilies(flags) },
        };
    }

    /// <summary>Null unless flags contradict each other.</summary>
    public static string? Validate(ParseResult flags, ControlPlaneOptions options) =>
        ServiceRangeFlags.FindOverlap(flags, options.PodRanges)
        ?? BalancerRangeFlag.FindOverlap(options.BalancerPool, [.. options.PodRanges, .. ServiceRangeFlags.Read(flags)])
        ?? MasterTaskFlags.FindError(flags, options)
        ?? FindPublicError(options)
        ?? options.ExternalStore switch
        {
            null when MasterStore.OnSocket(options).Validate() is { Count: > 0 } errors => string.Join('\n', errors),
            not null when MasterStoreFlags.FindGiven(flags) is { } name =>
                $"{name} is for the built-in store: with {FlagNames.StoreUrls}, give it to that store",
            _ => null,
        };

    private static StoreServerOptions ReadStore(ParseResult flags) => new StoreServerOptions
    {
        LogLevel = flags.GetRequiredValue(Level),
        ForceNewCluster = MasterFlags.ReadForceNewCluster(flags),
    }.WithMasterFlags(flags);

    private static string? FindPublicError(ControlPlaneOptions options) =>
        options.PublicAddress is not null && IPAddress.IsLoopback(options.Listen.Address)
            ? $"{FlagNames.PublicAddress} needs an API server that other machines reach: add --bind-address 0.0.0.0"
            : null;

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
