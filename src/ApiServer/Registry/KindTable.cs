using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.AppsV1;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.FlowcontrolV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.NodeV1;
using Keelson.Objects.PolicyV1;
using Keelson.Objects.RbacV1;
using Keelson.Objects.ResourceV1;
using Keelson.Objects.SchedulingV1;
using Keelson.Objects.StorageV1;
using Keelson.Validation;

namespace Keelson.ApiServer.Registry;

/// <summary>The served kinds and their strategies.</summary>
internal static class KindTable
{
    private static readonly ObjectStrategy Plain = ObjectStrategy.Default;

    private static readonly ObjectStrategy WithGeneration = new() { HasGeneration = true };

    /// <summary>For kinds whose deletion returns the deleted object instead of a Status.</summary>
    private static readonly ObjectStrategy ReturnDeleted = new() { ReturnsDeleted = true };

    private static readonly ObjectStrategy Versioned = new() { AllowsUnconditionalUpdate = false };

    private static readonly ObjectStrategy Configuration =
        new() { HasGeneration = true, AllowsUnconditionalUpdate = false };

    /// <summary>For kinds whose objects controllers create with an update.</summary>
    private static readonly ObjectStrategy CreateByUpdate = new() { CreatesOnUpdate = true };

    private static readonly ObjectStrategy Access =
        new() { CreatesOnUpdate = true, ErrorsOfName = Names.FaultsOfPathSegment };

    /// <param name="time">For strategies that record times.</param>
    /// <param name="eventTtl">The TTL of events; zero if they never expire.</param>
    /// <param name="servesBetaDevices">Whether resource.k8s.io/v1beta2 is served.</param>
    public static ServedKinds Create(TimeProvider time, TimeSpan eventTtl = default, bool servesBetaDevices = false)
    {
        ServedKind[] stored =
        [
            .. Core(time, eventTtl), .. Extensions(time), .. Workloads(), .. Network(), .. Storage(), .. Devices(time),
            .. Cluster(time), .. Admission(),
        ];
        var kinds = new ServedKinds(stored);
        // Made in any case: managedFields may name the version although it is served no more.
        ServedKind[] betaDevices = [.. Scheme.OptInKinds.Select(kind => new BetaDeviceView(kind, kinds).Served)];
        return new ServedKinds(
        [
            .. stored,
            new AutoscalerView(kinds.Find(HorizontalPodAutoscaler.Definition)).Served,
            new EventView(kinds.Find(Event.Definition)).Served,
            .. servesBetaDevices ? betaDevices : [],
        ]);
    }

    private static IEnumerable<ServedKind> Core(TimeProvider time, TimeSpan eventTtl) =>
    [
        // Bindings can only be created and are not stored.
        new(Binding.Definition, Plain),
        new(ConfigMap.Definition, Plain),
        new(Endpoints.Definition, CreateByUpdate)
        {
            Deprecation = "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
        },
        new(Event.Definition, new()
        {
            CreatesOnUpdate = true,
            Dependents = GarbageCollectionPolicy.Unsupported,
            ErrorsOfName = Names.FaultsOfPathSegment,
            TimeToLive = eventTtl,
        }),
        new(LimitRange.Definition, new LimitRangeStrategy()),
        new(Namespace.Definition, new NamespaceStrategy()),
        new(Node.Definition, new NodeStrategy()),
        new(PersistentVolume.Definition, new PersistentVolumeStrategy(time)),
        new(PersistentVolumeClaim.Definition, new PersistentVolumeClaimStrategy()),
        new(Pod.Definition, new PodStrategy()),
        new(PodTemplate.Definition, new() { HasGeneration = true, ReturnsDeleted = true }),
        new(ReplicationController.Definition, new ReplicationControllerStrategy()),
        new(ResourceQuota.Definition, new ResourceQuotaStrategy()),
        new(Secret.Definition, new SecretStrategy()),
        new(Service.Definition, new ServiceStrategy()),
        new(ServiceAccount.Definition, new ServiceAccountStrategy()),
    ];

    private static IEnumerable<ServedKind> Extensions(TimeProvider time) =>
    [
        new(APIService.Definition, new APIServiceStrategy(time)),
        new(CustomResourceDefinition.Definition, new DefinitionStrategy()),
    ];

    private static IEnumerable<ServedKind> Admission() =>
    [
        new(MutatingAdmissionPolicy.Definition, Configuration),
        new(MutatingAdmissionPolicyBinding.Definition, Configuration),
        new(MutatingWebhookConfiguration.Definition, Configuration),
        new(ValidatingWebhookConfiguration.Definition, Configuration),
        new(ValidatingAdmissionPolicyBinding.Definition, Configuration),
        new(ValidatingAdmissionPolicy.Definition, new StatusStrategy<ValidatingAdmissionPolicy>(
            static (to, from) => to.Status = from.Status)
        {
            HasGeneration = true,
            AllowsUnconditionalUpdate = false,
            StatusUpdatesMetadata = false,
        }),
    ];

    private static IEnumerable<ServedKind> Workloads() =>
    [
        new(ControllerRevision.Definition, Plain),
        new(DaemonSet.Definition, new DaemonSetStrategy()),
        new(Deployment.Definition, new Strategies.DeploymentStrategy()),
        new(ReplicaSet.Definition, new StatusStrategy<ReplicaSet>(static (to, from) => to.Status = from.Status)
        {
            HasGeneration = true,
            NameUse = ObjectStrategy.PodNames,
        }),
        new(StatefulSet.Definition, new StatusStrategy<StatefulSet>(static (to, from) => to.Status = from.Status)
        {
            HasGeneration = true,
            ErrorsOfName = Names.FaultsOfDnsLabel,
        }),
        new(HorizontalPodAutoscaler.Definition, new AutoscalerStrategy()),
        new(CronJob.Definition, new StatusStrategy<CronJob>(static (to, from) => to.Status = from.Status)
        {
            HasGeneration = true,
            NameUse = ObjectStrategy.PodNames,
        }),
        new(Job.Definition, new JobStrategy()),
        new(PodDisruptionBudget.Definition, new StatusStrategy<PodDisruptionBudget>(
            static (to, from) => to.Status = from.Status)
        {
            ErrorsOfName = Names.FaultsOfPathSegment,
            HasGeneration = true,
            AllowsUnconditionalUpdate = false,
        }),
    ];

    private static IEnumerable<ServedKind> Network() =>
    [
        new(EndpointSlice.Definition, new EndpointSliceStrategy()),
        new(Ingress.Definition, new IngressStrategy()),
        new(IngressClass.Definition, WithGeneration),
        new(IPAddress.Definition, new() { AddsSuffix = false, ErrorsOfName = NetworkRules.ValidateCanonicalAddress }),
        new(NetworkPolicy.Definition, WithGeneration),
        new(ServiceCIDR.Definition, new ServiceCIDRStrategy()),
    ];

    private static IEnumerable<ServedKind> Storage() =>
    [
        new(CSIDriver.Definition, new CSIDriverStrategy()),
        new(CSINode.Definition, new() { AllowsUnconditionalUpdate = false, ReturnsDeleted = true }),
        new(CSIStorageCapacity.Definition, Versioned),
        new(StorageClass.Definition, ReturnDeleted),
        new(VolumeAttachment.Definition, new StatusStrategy<VolumeAttachment>(
            static (to, from) => to.Status = from.Status)
        {
            AllowsUnconditionalUpdate = false,
            ReturnsDeleted = true,
            StatusUpdatesMetadata = false,
        }),
        new(VolumeAttributesClass.Definition, ReturnDeleted),
    ];

    private static IEnumerable<ServedKind> Devices(TimeProvider time) =>
    [
        new(DeviceClass.Definition, new() { HasGeneration = true, ReturnsDeleted = true }),
        new(Objects.ResourceV1.ResourceClaim.Definition, new ResourceClaimStrategy()),
        new(ResourceClaimTemplate.Definition, ReturnDeleted),
        new(ResourceSlice.Definition, new ResourceSliceStrategy(time)),
    ];

    private static IEnumerable<ServedKind> Cluster(TimeProvider time) =>
    [
        new(CertificateSigningRequest.Definition, new CertificateSigningRequestStrategy(time)),
        new(Lease.Definition, new() { CreatesOnUpdate = true, AllowsUnconditionalUpdate = false }),
        new(FlowSchema.Definition, new StatusStrategy<FlowSchema>(static (to, from) => to.Status = from.Status)
        {
            HasGeneration = true,
            StatusUpdatesMetadata = false,
        }),
        new(PriorityLevelConfiguration.Definition, new StatusStrategy<PriorityLevelConfiguration>(
            static (to, from) => to.Status = from.Status)
        {
            HasGeneration = true,
            StatusUpdatesMetadata = false,
        }),
        new(RuntimeClass.Definition, new() { CreatesOnUpdate = true, AllowsUnconditionalUpdate = false }),
        new(ClusterRole.Definition, Access),
        new(ClusterRoleBinding.Definition, Access),
        new(Role.Definition, Access),
        new(RoleBinding.Definition, Access),
        new(PriorityClass.Definition, new PriorityClassStrategy()),
    ];
}
