using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.NodeV1;
using Keelson.Objects.StorageV1;
using Keelson.Validation.Warnings;

namespace Keelson.Objects.Warnings;

/// <summary>
/// Warnings about valid objects that may not do what the user expects, or use deprecated fields (kubernetes,
/// pkg/registry: WarningsOnCreate and WarningsOnUpdate of each kind).
/// </summary>
internal static class KindWarnings
{
    private const string Balancers = "status.loadBalancer.ingress";
    private const string TokensInAttributes = "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI "
        + "driver, set to true to prevent possible logging of tokens in volume attributes";

    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Template = Spec.Child("template");

    /// <param name="value">As stored. For pods there are no warnings on updates.</param>
    public static IEnumerable<string> Of(KubernetesObject value) => Of(value, FeatureSet.Newest);

    internal static IEnumerable<string> Of(KubernetesObject value, FeatureSet features) => value switch
    {
        PodTemplate template => PodWarnings.Of(template.Template, FieldPath.Of("template")),
        ReplicationController { Spec.Template: { } template } => PodWarnings.Of(template, Template),
        DaemonSet set => PodWarnings.Of(set.Spec.Template, Template),
        Deployment deployment => PodWarnings.Of(deployment.Spec.Template, Template),
        ReplicaSet set => PodWarnings.Of(set.Spec.Template, Template),
        StatefulSet set => [.. PodWarnings.Of(set.Spec.Template, Template), .. BesidesPods(set.Spec)],
        Job job => Of(job.Spec, Spec),
        CronJob job => Of(job.Spec.JobTemplate.Spec, Spec.Child("jobTemplate").Child("spec")),
        Service service => ServiceWarnings.Of(service),
        PersistentVolume volume => VolumeWarnings.Of(volume),
        PersistentVolumeClaim claim => VolumeWarnings.Of(claim),
        NetworkPolicy policy => Of(policy.Spec),
        RuntimeClass { Scheduling.NodeSelector: { } selector } =>
            selector.Keys.Select(NodeLabelWarnings.Find).OfType<string>()
                .Select(text => $"scheduling.nodeSelector: {text}"),
        StorageClass type => Of(type),
        CSIDriver { Spec: { TokenRequests.Count: > 0, ServiceAccountTokenInSecrets: null } }
            when features.Has(Feature.CSIServiceAccountTokenSecrets) => [TokensInAttributes],
        CSIStorageCapacity { NodeTopology: { } nodes } => NodeLabelWarnings.Of(nodes, FieldPath.Of("nodeTopology")),
        Node node => Of(node.Spec),
        Endpoints endpoints => EndpointWarnings.Of(endpoints),
        DiscoveryV1.EndpointSlice slice => EndpointWarnings.Of(slice),
        ApiextensionsV1.CustomResourceDefinition definition => DefinitionWarnings.Of(definition, features),
        _ => [],
    };

    /// <summary>Templates of pods are only looked at again when the spec changes.</summary>
    internal static IEnumerable<string> OfUpdate(
        KubernetesObject value, KubernetesObject before, FeatureSet features) => value switch
        {
            StatefulSet set when set.Metadata.Generation == before.Metadata.Generation => BesidesPods(set.Spec),
            PodTemplate or ReplicationController or { Kind.Group: "apps" or "batch" }
                when value.Metadata.Generation == before.Metadata.Generation => [],
            DaemonSet set when set.Spec.Template.DeepEquals(((DaemonSet)before).Spec.Template) => [],
            DiscoveryV1.EndpointSlice slice => EndpointWarnings.OfAddresses(slice),
            ApiextensionsV1.CustomResourceDefinition => Of(value, features).Except(Of(before, features)),
            CSIDriver driver when TokensOf(driver).SequenceEqual(TokensOf((CSIDriver)before)) => [],
            _ => Of(value, features),
        };

    internal static IEnumerable<string> OfStatus(KubernetesObject value) => value switch
    {
        Pod { Status: var status } => OfAddresses(status.PodIPs, static each => each.Ip, "status.podIPs", "ip")
            .Concat(OfAddresses(status.HostIPs, static each => each.Ip, "status.hostIPs", "ip")),
        Service { Status.LoadBalancer.Ingress: var all } => OfAddresses(all, static each => each.Ip, Balancers, null),
        Ingress { Status.LoadBalancer.Ingress: var all } => OfAddresses(all, static each => each.Ip, Balancers, null),
        _ => [],
    };

    private static IEnumerable<(string Audience, long? Seconds)> TokensOf(CSIDriver driver) =>
        (driver.Spec.TokenRequests ?? []).Select(static token => (token.Audience, token.ExpirationSeconds));

    private static IEnumerable<string> OfAddresses<T>(List<T>? all, Func<T, string> read, string list, string? child) =>
        all?.SelectMany((each, index) => AddressWarnings.Of(
            read(each),
            child is null ? FieldPath.Of(list).At(index) : FieldPath.Of(list).At(index).Child(child))) ?? [];

    private static IEnumerable<string> Of(NodeSpec spec) =>
    [
        .. spec.ExternalID.Length > 0
            ? ["spec.externalID: this field is deprecated, and is unused by Kubernetes"]
            : Array.Empty<string>(),
        .. AddressWarnings.OfRanges(spec.PodCIDRs, Spec.Child("podCIDRs")),
    ];

    private static IEnumerable<string> BesidesPods(StatefulSetSpec spec)
    {
        List<PersistentVolumeClaim> claims = spec.VolumeClaimTemplates ?? [];
        FieldPath field = Spec.Child("volumeClaimTemplates");
        return
        [
            .. claims.SelectMany((claim, index) => VolumeWarnings.Of(claim.Spec, field.At(index))),
            .. spec.RevisionHistoryLimit < 0
                ? ["spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is "
                    + "recommended"]
                : Array.Empty<string>(),
        ];
    }

    /// <summary>The status lists all indexes and has a limited size.</summary>
    private static IEnumerable<string> Of(JobSpec spec, FieldPath field) =>
    [
        .. spec is { CompletionMode: "Indexed", Completions: > 100_000, Parallelism: > 10_000 }
            ? [$"{field}: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than "
                + "10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail"]
            : Array.Empty<string>(),
        .. PodWarnings.Of(spec.Template, field.Child("template")),
    ];

    private static IEnumerable<string> Of(NetworkPolicySpec spec) =>
    [
        .. (spec.Ingress ?? []).SelectMany(
            (rule, index) => Of(rule.From, Spec.Child("ingress").At(index).Child("from"))),
        .. (spec.Egress ?? []).SelectMany(
            (rule, index) => Of(rule.To, Spec.Child("egress").At(index).Child("to"))),
    ];

    private static IEnumerable<string> Of(List<NetworkPolicyPeer>? peers, FieldPath field)
    {
        for (int index = 0; index < (peers?.Count ?? 0); index++)
        {
            if (peers![index].IpBlock is { } block)
            {
                FieldPath path = field.At(index).Child("ipBlock");
                IEnumerable<string> warnings =
                [
                    .. AddressWarnings.OfRange(block.Cidr, path.Child("cidr")),
                    .. AddressWarnings.OfRanges(block.Except, path.Child("except")),
                ];
                foreach (string warning in warnings)
                {
                    yield return warning;
                }
            }
        }
    }

    private static IEnumerable<string> Of(StorageClass type)
    {
        for (int index = 0; index < (type.AllowedTopologies?.Count ?? 0); index++)
        {
            List<TopologySelectorLabelRequirement> labels = type.AllowedTopologies![index].MatchLabelExpressions ?? [];
            for (int label = 0; label < labels.Count; label++)
            {
                if (NodeLabelWarnings.Find(labels[label].Key) is { } text)
                {
                    FieldPath field = FieldPath.Of("allowedTopologies").At(index).Child("matchLabelExpressions");
                    yield return $"{field.At(label).Child("key")}: {text}";
                }
            }
        }
    }
}
