using System.Net;
using Keelson.ApiServer;
using Keelson.Base.Codec;
using Keelson.Controllers;
using Keelson.Controllers.Autoscalers;
using Keelson.Controllers.Balancers;
using Keelson.Controllers.NodeLifecycle;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Stores;
using Keelson.Scheduler.Configuration;
using Keelson.Store;
using Keelson.StoreServer.Options;

namespace Keelson.Hosting.ControlPlane;

/// <summary>A control plane. By default it has its own store, a free port on loopback, and no nodes.</summary>
internal sealed record ControlPlaneOptions
{
    public static IPNetwork DefaultPodRange { get; } = IPText.ParseNetwork(ClusterRanges.DefaultPods);

    /// <summary>An absolute path.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>The name of this master's node and store member.</summary>
    public string Name { get; init; } = "master";

    /// <summary>The API server listens here, and the store at the same address for its peers.</summary>
    public IPEndPoint Listen { get; init; } = new(IPAddress.Loopback, 0);

    /// <summary>Adds settings to those that the host has wired.</summary>
    public Func<ApiServerOptions, ApiServerOptions> ConfigureApiServer { get; init; } = static api => api;

    /// <summary>Settings of the master's own store. The host adds its directory, addresses and TLS.</summary>
    public StoreServerOptions Store { get; init; } = new();

    /// <summary>Null if the master runs a store member itself.</summary>
    public ExternalStoreOptions? ExternalStore { get; init; }

    /// <summary>Where the store serves clients on loopback, with mutual TLS; null for its socket only.</summary>
    public int? StorePort { get; init; }

    public int PeerPort { get; init; } = ClusterSettings.DefaultPeerPort;

    /// <summary>The address by which other machines reach this master; null if there can be no others.</summary>
    public IPAddress? Address { get; init; }

    /// <summary>Where a 1:1 NAT offers this master to other networks, as an address or a name.</summary>
    public string? PublicAddress { get; init; }

    /// <summary>Other masters may run too, so the controllers and the scheduler use leader election.</summary>
    public bool HoldsElections => Address is not null || ExternalStore is not null;

    /// <summary>Simulated nodes belong to the first master.</summary>
    public bool HasJoined { get; init; }

    /// <inheritdoc cref="ApiServerOptions.IsReadOnly"/>
    public bool IsReadOnly { get; init; }

    public bool HasControllers { get; init; } = true;

    /// <summary>Which controllers run, if any do.</summary>
    public IReadOnlyCollection<string> ControllerNames { get; init; } = ControllerHost.Names;

    public bool HasScheduler { get; init; } = true;

    public bool HasProvisioner { get; init; } = true;

    /// <inheritdoc cref="ControllerHostOptions.ReleasedVolumeRetention"/>
    public TimeSpan ReleasedVolumeRetention { get; init; }

    public UpgradeTarget Upgrades { get; init; } = UpgradeTarget.NotInstalled;

    /// <summary>Null if the settings that are stored in the cluster do not apply to it.</summary>
    public RunningSettings? Settings { get; init; }

    public AutoscalerOptions Autoscalers { get; init; } = new();

    public EvictionLimits Evictions { get; init; } = new();

    /// <summary>Null without a cloud provider.</summary>
    public ICloudSource? Cloud { get; init; }

    public int SimulatedNodes { get; init; }

    /// <summary>The number of devices on each simulated node.</summary>
    public int SimulatedDevices { get; init; }

    /// <summary>Null for the defaults.</summary>
    public SchedulerConfiguration? Scheduling { get; init; }

    /// <summary>The addresses of all pods, a network for each family.</summary>
    public IReadOnlyList<IPNetwork> PodRanges { get; init; } = [DefaultPodRange];

    /// <summary>The addresses of load balancers; null leaves them to another controller.</summary>
    public BalancerAddresses? BalancerPool { get; init; }

    /// <summary>Null unless this machine is a node too. The host adds its address and its server.</summary>
    public MachineNodeOptions? Node { get; init; }

    /// <summary>False for a control plane on loopback with simulated nodes, as in tests.</summary>
    public bool IsRealMachine => Address is not null || Node is not null;

    /// <summary>An absolute path, which need not exist; null to look for no manifests.</summary>
    public string? ManifestDirectory { get; init; }

    /// <summary>Whether the manifest of the Ingress controller is applied with the others.</summary>
    public bool HasIngressController { get; init; }

    /// <summary>Whether the Ingress controller runs, and serves Gateways too.</summary>
    public bool HasGatewayApi { get; init; }

    /// <summary>An address that one of the masters holds for the API; null for none.</summary>
    public IPAddress? VirtualAddress { get; init; }

    /// <summary>Null to keep no metrics of the controllers and the scheduler.</summary>
    public ComponentPorts? ComponentPorts { get; init; }

    /// <summary>
    /// Whether the master takes part in rotations of the cluster's keys, and keeps a key for Secrets.
    /// </summary>
    public bool RotatesKeys { get; init; }

    /// <summary>Turns the encryption of Secrets on, for all masters and for good.</summary>
    public bool EncryptsSecrets { get; init; }

    /// <summary>The same, but an existing cluster waits until that is safe, and all its masters want it.</summary>
    public bool EncryptsSecretsByDefault { get; init; }

    /// <summary>Null to make no backups.</summary>
    public BackupSchedule? Backups { get; init; }

    /// <summary>Null without a key for backups.</summary>
    public KeyedFolder? KeyedBackups { get; init; }

    /// <summary>Null for none. It needs a store member of the master's own.</summary>
    public ContinuousBackupOptions? ContinuousBackup { get; init; }

    /// <summary>Settings that were given and have no effect, for <c>keelson status</c>.</summary>
    public IReadOnlyList<Trouble> IdleSettings { get; init; } = [];

    public AddressTracking? AddressTracking { get; init; }

    public SharedFlags SharedFlags { get; init; } = new();

    /// <summary>The shared flags that these options came from, for other machines and backups.</summary>
    public ClusterSettings Cluster { get; init; } = ClusterSettings.Default;

    /// <summary>The arguments that start this master again, for <c>keelson status</c>; null to record none.</summary>
    public IReadOnlyList<string>? StartArguments { get; init; }
}
