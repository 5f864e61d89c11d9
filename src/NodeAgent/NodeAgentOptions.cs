using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Offline;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Keelson.Rpc.Metrics;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent;

/// <summary>What a node agent works with.</summary>
public sealed record NodeAgentOptions
{
    public required string NodeName { get; init; }

    /// <summary>The API server, as <c>system:node:NAME</c>.</summary>
    public required ApiClient Client { get; init; }

    /// <summary>The source of pods, which all agents of a process share.</summary>
    public required NodePods Pods { get; init; }

    public required IContainerRuntime Runtime { get; init; }

    /// <summary>Runs the probes of containers.</summary>
    public required IProber Prober { get; init; }

    public required NodeDescription Node { get; init; }

    /// <summary>Where the API server can ask for logs; null for nowhere.</summary>
    public NodeServerOptions? Server { get; init; }

    /// <summary>Reads the manifest of a static pod; by default JSON.</summary>
    public Func<byte[], Pod> ReadManifest { get; init; } =
        static content => (Pod)ObjectJson.Read(Pod.Definition, content);

    public NodeSettings Settings { get; init; } = new();

    /// <summary>The services that containers get environment variables for; null for none.</summary>
    public ILister<Service>? Services { get; init; }

    /// <summary>Completes when <see cref="Services"/> has been filled for the first time.</summary>
    public Func<CancellationToken, Task> WaitForServices { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Completes when the network policies that select a pod hold for the given addresses.</summary>
    public Func<Pod, IReadOnlyList<string>, CancellationToken, Task> IsolatePod { get; init; } =
        static (_, _, _) => Task.CompletedTask;

    /// <summary>Says which plugin connects the pods; null if this process provides no part of the network.</summary>
    internal NodeNetwork? Network { get; init; }

    /// <summary>Whether a copy of the machine's disk would run as the same node, so that one must stop.</summary>
    internal bool MayHaveCopies { get; init; }

    /// <summary>Lets the agent start, and go on, while it is offline. Null if it needs a master to start.</summary>
    internal MasterContact? Contact { get; init; }

    /// <summary>Makes the node autonomous. The client and the informers must store their objects there.</summary>
    internal OfflineObjects? Stored { get; init; }

    /// <summary>Normal events are not recorded.</summary>
    public bool RecordsOnlyWarnings { get; init; }

    /// <summary>The page /metrics, to which the agent adds its own; null for none.</summary>
    public ComponentMetrics? Metrics { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public required ILogger Logger { get; init; }

    /// <summary>May be null only if the runtime does not have the cgroup driver systemd.</summary>
    public ISlices? Slices { get; init; }
}
