using System.Collections.Concurrent;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Devices;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Context;

/// <summary>What all workers of a node share.</summary>
internal sealed record AgentContext
{
    public required string NodeName { get; init; }

    public required ApiClient Client { get; init; }

    /// <summary>Whether the node works without its masters now. Its requests then fail at once.</summary>
    public Func<bool> IsOffline { get; init; } = static () => false;

    /// <summary>Gets the status of each pod. Null unless the node is autonomous.</summary>
    public LocalPods? LocalPods { get; init; }

    public required OwnNode Node { get; init; }

    public required ObjectWatches Watches { get; init; }

    public required IContainerRuntime Runtime { get; init; }

    public required IProber Prober { get; init; }

    public required TimeProvider Time { get; init; }

    public required SteadyClock Clock { get; init; }

    public required MachineSupport Machine { get; init; }

    public required RuntimeSupport RuntimeSupport { get; init; }

    public required PodCgroups Cgroups { get; init; }

    public required UserNamespaces UserNamespaces { get; init; }

    public required ILogger Logger { get; init; }

    public required NodeSettings Settings { get; init; }

    /// <summary>The node's allocatable resources.</summary>
    public required IReadOnlyDictionary<string, Quantity> Allocatable { get; init; }

    /// <summary>The services that containers get environment variables for; null for none.</summary>
    public ILister<Service>? Services { get; init; }

    /// <summary>Completes when <see cref="Services"/> has been filled for the first time.</summary>
    public Func<CancellationToken, Task> WaitForServices { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Completes when the network policies that select a pod hold for the given addresses.</summary>
    public Func<Pod, IReadOnlyList<string>, CancellationToken, Task> IsolatePod { get; init; } =
        static (_, _, _) => Task.CompletedTask;

    /// <summary>Whether the sandbox with this ID is in a pod network that another one has replaced.</summary>
    public Func<string, bool> IsStranded { get; init; } = static _ => false;

    /// <summary>Why a new sandbox would get the wrong pod network; null if it would not.</summary>
    public Func<string?> FindNetworkObstacle { get; init; } = static () => null;

    /// <summary>The node's own logins for an image.</summary>
    public Func<string, CancellationToken, Task<IReadOnlyList<RegistryLogin>>> FindLogins { get; init; } =
        static (_, _) => Task.FromResult<IReadOnlyList<RegistryLogin>>([]);

    public required PodEvents Events { get; init; }

    /// <summary>Null if nobody can read the metrics.</summary>
    public NodeMetrics? Metrics { get; init; }

    public CsiDrivers Drivers { get; } = new();

    public required NodeDevices Devices { get; init; }

    /// <summary>The UIDs of pods that are still here, and that the API server has lost without ending them.</summary>
    public ConcurrentDictionary<string, bool> Orphans { get; } = [];

    /// <summary>The static pods that have ended while the node was offline, and may still have a mirror.</summary>
    public ConcurrentDictionary<ObjectKey, Pod> EndedStaticPods { get; } = [];

    /// <summary>The directory volumes that must exist, by the file that marks a pod's use of one.</summary>
    public ConcurrentDictionary<string, (string Claim, string Path)> Directories { get; } = [];

    /// <summary>By the UIDs of pods, the ID of the key that has signed the last token in their volumes.</summary>
    public ConcurrentDictionary<string, string> TokenKeys { get; } = [];

    public required NodePressure Pressure { get; init; }

    /// <summary>"containerd", for example.</summary>
    public required string RuntimeName { get; init; }

    public string RuntimeVersion { get; init; } = "";

    /// <summary>The node's addresses, the main one first.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }
}
