using System.Net;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.NodeAgent.Network.Cni;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network;

/// <summary>Which parts of the cluster's network a node provides, and from which objects.</summary>
public sealed record NodeNetworkOptions
{
    public required string NodeName { get; init; }

    /// <summary>
    /// The informers' user must be allowed to read EndpointSlices and nodes, and to enforce network policies also the
    /// policies, pods and namespaces.
    /// </summary>
    public required SharedInformers Informers { get; init; }

    public required SharedInformer<Service> Services { get; init; }

    /// <summary>"auto", "routes", "vxlan", "wireguard" or "none": how pods reach those of other nodes.</summary>
    public string PodNetwork { get; init; } = "none";

    /// <summary>The largest packet between pods; null to derive it from the link and to probe each path.</summary>
    public int? PodMtu { get; init; }

    /// <summary>May patch this node, to publish its WireGuard keys. Only the mode "wireguard" needs one.</summary>
    public ApiClient? Client { get; init; }

    /// <summary>
    /// Contains this node's pods, for their host ports, and may contain others; null without a pod network.
    /// </summary>
    public SharedInformer<Pod>? OwnPods { get; init; }

    public CniFolders CniFolders { get; init; } = CniFolders.Default;

    /// <summary>Where the addresses that pods have are kept.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Connections to services are sent to their endpoints.</summary>
    public bool HasServices { get; init; } = true;

    /// <summary>With services, the node answers on its links for the addresses of load balancers.</summary>
    public bool Announces { get; init; } = true;

    /// <summary>Network policies are enforced.</summary>
    public bool HasPolicies { get; init; } = true;

    /// <summary>Where the node serves DNS, which becomes one of its addresses; null for nowhere.</summary>
    public IPAddress? NameServer { get; init; }

    public string ClusterDomain { get; init; } = "cluster.local";

    /// <summary>Has the name servers for all other domains.</summary>
    public string ResolverFile { get; init; } = "/etc/resolv.conf";

    /// <summary>Where /healthz and /livez are served; null for nowhere.</summary>
    public IPEndPoint? HealthAddress { get; init; }

    /// <summary>Where /metrics is served; null for nowhere.</summary>
    public IPEndPoint? MetricsAddress { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public required ILogger Logger { get; init; }

    /// <summary>Null on a machine that has no tunnels.</summary>
    internal ApiDetour? Detour { get; init; }

    /// <summary>Null unless the node is autonomous.</summary>
    internal LocalPods? LocalPods { get; init; }

    internal bool HasWireGuard => PodNetwork.Equals("wireguard", StringComparison.OrdinalIgnoreCase);
}
