using System.CommandLine;
using Keelson.Base.Codec;
using Keelson.Cli.Help;

namespace Keelson.Cli.Flags;

/// <summary>
/// --feature-gates and --runtime-config. Keelson has one set of features and APIs, so it accepts the settings that
/// describe that set. The gates are those of kube-apiserver 1.34's metric kubernetes_feature_enabled.
/// </summary>
internal static class FeatureGateFlags
{
    private const string On = """
        AggregatedDiscoveryRemoveBetaType AllowUnsafeMalformedObjectDeletion AnonymousAuthConfigurableEndpoints
        AnyVolumeDataSource AuthorizeNodeWithSelectors AuthorizeWithSelectors CRDValidationRatcheting
        CronJobsScheduledAnnotation CustomResourceFieldSelectors DRAAdminAccess DRAPrioritizedList
        DRAResourceClaimDeviceStatus DisableAllocatorDualWrite DynamicResourceAllocation HonorPVReclaimPolicy
        InPlacePodVerticalScaling JobBackoffLimitPerIndex JobManagedBy JobPodReplacementPolicy JobSuccessPolicy
        KubeletFineGrainedAuthz KubeletServiceAccountTokenForCredentialProviders LoadBalancerIPMode
        MatchLabelKeysInPodAffinity MatchLabelKeysInPodTopologySpread MatchLabelKeysInPodTopologySpreadSelectorMerge
        MultiCIDRServiceAllocator NodeInclusionPolicyInPodTopologySpread OrderedNamespaceDeletion PodDeletionCost
        PodIndexLabel PodLevelResources PodLifecycleSleepAction PodLifecycleSleepActionAllowZero
        PodObservedGenerationTracking PodSchedulingReadiness PortForwardWebsockets PreferSameTrafficDistribution
        ProbeHostPodSecurityStandards ProcMountType RecoverVolumeExpansionFailure RecursiveReadOnlyMounts
        RelaxedDNSSearchValidation RelaxedEnvironmentVariableValidation RemoteRequestHeaderUID RetryGenerateName
        SELinuxChangePolicy SELinuxMountReadWriteOncePod ServiceAccountNodeAudienceRestriction ServiceAccountTokenJTI
        ServiceAccountTokenNodeBinding ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo
        ServiceTrafficDistribution SidecarContainers StatefulSetAutoDeletePVC StatefulSetSemanticRevisionComparison
        StorageVersionHash StrictCostEnforcementForVAP StrictCostEnforcementForWebhooks
        StructuredAuthenticationConfiguration StructuredAuthorizationConfiguration SupplementalGroupsPolicy
        TokenRequestServiceAccountUIDValidation TopologyAwareHints TranslateStreamCloseWebsocketRequests
        UserNamespacesSupport VolumeAttributesClass WatchList
        """;

    private const string Off = """
        APIServerIdentity AllAlpha AllowInsecureKubeletCertificateSigningRequests AllowParsingUserUIDFromCertAuth
        AllowServiceLBStatusOnNonLB CBORServingAndStorage ClearingNominatedNodeNameAfterBinding ClusterTrustBundle
        ClusterTrustBundleProjection ComponentFlagz ComponentSLIs ComponentStatusz ContainerRestartRules
        ContainerStopSignals CoordinatedLeaderElection CrossNamespaceVolumeDataSource DRAConsumableCapacity
        DRADeviceBindingConditions DRADeviceTaints DRAExtendedResource DRAPartitionableDevices
        DeploymentReplicaSetTerminatingReplicas EnvFiles HPAConfigurableTolerance HPAScaleToZero HostnameOverride
        ImageVolume KMSv1 MaxUnavailableStatefulSet MutableCSINodeAllocatableCount MutatingAdmissionPolicy
        NominatedNodeNameForExpectation OpenAPIEnums PodCertificateRequest PodLogsQuerySplitStreams
        PodTopologyLabelsAdmission RelaxedServiceNameValidation ResourceHealthStatus SELinuxMount StorageVersionAPI
        StorageVersionMigrator StrictIPCIDRValidation UnknownVersionInteroperabilityProxy
        UserNamespacesPodSecurityStandards
        """;

    /// <summary>These only tune kube-apiserver, belong to other components, or need a flag that is refused.</summary>
    private const string WithoutEffect = """
        APIResponseCompression APIServerTracing APIServingWithRoutine AllowDNSOnlyNodeCSR
        AllowOverwriteTerminationGracePeriodSeconds BtreeWatchCache CPUManagerPolicyAlphaOptions
        CPUManagerPolicyBetaOptions CPUManagerPolicyOptions CSIMigrationPortworx CSIVolumeHealth ClientsAllowCBOR
        ClientsPreferCBOR CloudControllerManagerWebhook ConcurrentWatchObjectDecode ConsistentListFromCache
        ContainerCheckpoint ContextualLogging CustomCPUCFSQuotaPeriod DRASchedulerFilterTimeout DeclarativeValidation
        DeclarativeValidationTakeover DetectCacheInconsistency DisableCPUQuotaWithExclusiveCPUs
        DisableNodeKubeProxyVersion EventedPLEG ExecProbeTimeout ExternalServiceAccountTokenSigner GitRepoVolumeDriver
        GracefulNodeShutdown GracefulNodeShutdownBasedOnPodPriority ImageMaximumGCAge InOrderInformers
        InPlacePodVerticalScalingAllocatedStatus InPlacePodVerticalScalingExclusiveCPUs
        InPlacePodVerticalScalingExclusiveMemory InTreePluginPortworxUnregister InformerResourceVersion
        KubeletCgroupDriverFromCRI KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages KubeletInUserNamespace
        KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet KubeletPodResourcesListUseActivePods
        KubeletRegistrationGetOnExistsOnly KubeletSeparateDiskGC KubeletTracing ListFromCacheSnapshot
        LocalStorageCapacityIsolationFSQuotaMonitoring LogarithmicScaleDown LoggingAlphaOptions LoggingBetaOptions
        MemoryManager MemoryQoS NFTablesProxyMode NodeLogQuery NodeSwap PodAndContainerStatsFromCRI
        PodReadyToStartContainersCondition PreventStaticPodAPIReferences QOSReserved ReduceDefaultCrashLoopBackOffDecay
        ReloadKubeletServerCertificateFile ResilientWatchCacheInitialization RotateKubeletServerCertificate
        RuntimeClassInImageCriApi SchedulerAsyncAPICalls SchedulerAsyncPreemption SchedulerPopFromBackoffQ
        SchedulerQueueingHints SeparateCacheWatchRPC SeparateTaintEvictionController SizeBasedListCostEstimate
        SizeMemoryBackedVolumes StorageCapacityScoring StorageNamespaceIndex StreamingCollectionEncodingToJSON
        StreamingCollectionEncodingToProtobuf StructuredAuthenticationConfigurationEgressSelector SystemdWatchdog
        TopologyManagerPolicyAlphaOptions TopologyManagerPolicyBetaOptions TopologyManagerPolicyOptions
        UnauthenticatedHTTP2DOSMitigation WatchCacheInitializationPostStartHook WatchFromStorageWithoutResourceVersion
        WatchListClient WinDSR WinOverlay WindowsCPUAndMemoryAffinity WindowsGracefulNodeShutdown WindowsHostNetwork
        """;

    private const string Served = """
        v1 api/v1 api/ga autoscaling/v2 apps/v1 autoscaling/v1 batch/v1 policy/v1 admissionregistration.k8s.io/v1
        apiextensions.k8s.io/v1 apiregistration.k8s.io/v1 authentication.k8s.io/v1 authorization.k8s.io/v1
        certificates.k8s.io/v1 coordination.k8s.io/v1 discovery.k8s.io/v1 events.k8s.io/v1
        flowcontrol.apiserver.k8s.io/v1 networking.k8s.io/v1 node.k8s.io/v1 rbac.authorization.k8s.io/v1
        resource.k8s.io/v1 scheduling.k8s.io/v1 storage.k8s.io/v1
        """;

    private static readonly Option<string[]> Gates = Define.Flag<string[]>(
        "--feature-gates", "NAME=true or NAME=false. A setting that would change the server's features is refused.")
        .Checking(CheckGate);

    private static readonly Option<string[]> Apis = Define.Flag<string[]>(
        "--runtime-config", "GROUP/VERSION=true or false. A setting that would change the served APIs is refused.")
        .Checking(CheckApi);

    public static void AddTo(Command command) => command.AddFlags(HelpGroup.Api, Gates, Apis);

    private static string? CheckGate(string setting)
    {
        string pair = setting.StartsWith("kube:", StringComparison.Ordinal) ? setting["kube:".Length..] : setting;
        if (pair.Split('=', StringSplitOptions.TrimEntries) is not [{ Length: > 0 } name, var text]
            || GoBoolean.Parse(text) is not { } isWanted)
        {
            return "expected NAME=true or NAME=false";
        }

        return On.Split().Contains(name) ? (isWanted ? null : "Keelson cannot turn this feature off")
            : Off.Split().Contains(name) ? (isWanted ? "Keelson does not have this feature" : null)
            : WithoutEffect.Split().Contains(name) ? null
            : name == "AllBeta" ? "Keelson has the beta features that are on by default, and no others"
            : "Kubernetes 1.34 has no such feature gate";
    }

    private static string? CheckApi(string setting)
    {
        string[] parts = setting.Split('=', 2, StringSplitOptions.TrimEntries);
        // A resource may follow the version.
        string version = string.Join('/', parts[0].TrimStart('/').Split('/').Take(parts[0] is ['/', ..] ? 1 : 2));
        bool? isWanted = parts is [_] or [_, ""] ? true : GoBoolean.Parse(parts[1]);
        bool isServed = Served.Split().Contains(version);
        bool isUnstable = version.Contains("alpha", StringComparison.Ordinal)
            || version.Contains("beta", StringComparison.Ordinal);
        return isWanted is null || version.Length == 0 ? "expected GROUP/VERSION=true or GROUP/VERSION=false"
            : (isWanted.Value ? isServed : isUnstable) ? null
            : "Keelson serves all stable APIs of Kubernetes 1.34, and no alpha or beta ones";
    }
}
