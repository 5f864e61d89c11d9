namespace Keelson.Objects;

/// <summary>Kubernetes' labels, annotations and other names that several components must spell alike.</summary>
internal static class WellKnown
{
    public const string HostnameLabel = "kubernetes.io/hostname";
    public const string OSLabel = "kubernetes.io/os";
    public const string ArchLabel = "kubernetes.io/arch";
    public const string ZoneLabel = "topology.kubernetes.io/zone";
    public const string RegionLabel = "topology.kubernetes.io/region";
    public const string BetaOSLabel = "beta.kubernetes.io/os";
    public const string BetaArchLabel = "beta.kubernetes.io/arch";
    public const string BetaZoneLabel = "failure-domain.beta.kubernetes.io/zone";
    public const string BetaRegionLabel = "failure-domain.beta.kubernetes.io/region";
    public const string ServiceNameLabel = "kubernetes.io/service-name";
    public const string StatefulPodLabel = "statefulset.kubernetes.io/pod-name";
    public const string HeadlessLabel = "service.kubernetes.io/headless";

    public const string NodeLeaseNamespace = "kube-node-lease";

    public const string MirrorAnnotation = "kubernetes.io/config.mirror";
    public const string LastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration";
    public const string TriggerTimeAnnotation = "endpoints.kubernetes.io/last-change-trigger-time";
    public const string BetaClassAnnotation = "volume.beta.kubernetes.io/storage-class";
    public const string TopologyHintsAnnotation = "service.kubernetes.io/topology-aware-hints";
    public const string TopologyModeAnnotation = "service.kubernetes.io/topology-mode";
    public const string DefaultIngressClassAnnotation = "ingressclass.kubernetes.io/is-default-class";
    public const string RollbackToAnnotation = "deprecated.deployment.rollback.to";
    public const string NoBalancersLabel = "node.kubernetes.io/exclude-from-external-load-balancers";
    public const string MasterLabel = "node-role.kubernetes.io/control-plane";
    public const string AutonomousAnnotation = "node.keelson/autonomous";
    public const string WireGuardKeysAnnotation = "node.keelson/wireguard-keys";
    public const string WireGuardRotationAnnotation = "node.keelson/wanted-wireguard-keys";
    public const string ClusterRangesAnnotation = "node.keelson/cluster-cidrs";
    public const string LastErrorAnnotation = "node.keelson/last-error";
    public const string NetworkPluginAnnotation = "node.keelson/network-plugin";
    public const string UnusedNetworkPluginAnnotation = "node.keelson/unused-network-plugin";

    /// <summary>The cause in the Status of a proxied request whose backend has not responded in time.</summary>
    public const string BackendTimeoutCause = "BackendTimeout";

    /// <summary>The type of Keelson's own CNI plugin, as <see cref="NetworkPluginAnnotation"/> has it.</summary>
    public const string OwnNetworkPlugin = "keelson";

    /// <summary>Where the Ingress controller runs that the masters install.</summary>
    public const string IngressNamespace = "ingress";
    public const string IngressService = "traefik";

    /// <summary>Where the objects are that a master creates for a moment, to check the cluster.</summary>
    public const string CheckNamespace = "kube-system";
    public const string CheckPrefix = "keelson-check-";

    public const string PodResizeFeature = "InPlacePodLevelResourcesVerticalScaling";
    public const string InitContainerResizeFeature = "InPlacePodVerticalScalingInitContainers";

    public const string ClaimFinalizer = "kubernetes.io/pvc-protection";

    /// <summary>Whether an object is a check's, which leaves neither events nor records of changes behind.</summary>
    public static bool IsOfCheck(string space, string name) =>
        space == CheckNamespace && name.StartsWith(CheckPrefix, StringComparison.Ordinal);
}
