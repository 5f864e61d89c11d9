using Keelson.Bench.Scale.Wire;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>How a kind of node uses the API. Every node also watches its own Node and pods.</summary>
internal sealed record NodeProfile
{
    /// <summary>Stands for the node's name in the path of a watch.</summary>
    public const string OwnName = "{node}";

    public const string OwnNode = $"/api/v1/nodes?fieldSelector=metadata.name%3D{OwnName}";

    private const string Slices = "/apis/discovery.k8s.io/v1/endpointslices";
    private const string ServiceRanges = "/apis/networking.k8s.io/v1/servicecidrs";
    private const string AddressedServices = "/api/v1/services?fieldSelector=spec.clusterIP!%3DNone";
    private const string Proxied =
        "labelSelector=!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name";

    /// <summary>With kube-proxy (kubernetes, pkg/kubelet/kubelet.go and cmd/kube-proxy/app/server.go).</summary>
    public static NodeProfile Kubelet { get; } = new()
    {
        Name = "kubelet",
        Format = WireFormat.Protobuf,
        Watches = [AddressedServices, "/apis/node.k8s.io/v1/runtimeclasses", "/apis/storage.k8s.io/v1/csidrivers"],
        NetworkUser = "system:kube-proxy",
        NetworkWatches = [OwnNode, $"{AddressedServices}&{Proxied}", $"{Slices}?{Proxied}", ServiceRanges],
        WatchesSourcesAtOnce = true,
        PatchesStatus = true,
    };

    /// <summary>
    /// <c>keelson node</c> with its default network, one master and no network policy. Keep it in step with NodeHost,
    /// NodeNetwork, NodeReports, InputsReader and ObjectWatches.
    /// </summary>
    public static NodeProfile Agent { get; } = new()
    {
        Name = "agent",
        Format = WireFormat.Json,
        Watches = ["/api/v1/services", OwnNode],
        NetworkUser = "system:keelson-network",
        NetworkWatches =
        [
            "/api/v1/nodes", Slices, ServiceRanges, "/apis/networking.k8s.io/v1/networkpolicies",
            "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?fieldSelector=metadata.name%3Dkubernetes",
        ],
        ImpersonatesNetworkUser = true,
        ListsPodsConsistently = true,
    };

    public required string Name { get; init; }

    public required WireFormat Format { get; init; }

    public required IReadOnlyList<string> Watches { get; init; }

    /// <summary>The user of the node's second connection.</summary>
    public required string NetworkUser { get; init; }

    public required IReadOnlyList<string> NetworkWatches { get; init; }

    /// <summary>Otherwise that user has a certificate.</summary>
    public bool ImpersonatesNetworkUser { get; init; }

    public bool ListsPodsConsistently { get; init; }

    /// <summary>Otherwise each pod reads its ConfigMaps and Secrets, which are watched within a minute.</summary>
    public bool WatchesSourcesAtOnce { get; init; }

    /// <summary>Otherwise it sends the whole object.</summary>
    public bool PatchesStatus { get; init; }
}
