namespace Keelson.ApiServer;

/// <summary>
/// The feature gates of kube-apiserver, named as in its metric kubernetes_feature_enabled. The lists here hold the
/// gates that are the same in all served versions; the other gates are rows of <see cref="Feature"/>.
/// </summary>
public static class KubernetesGates
{
    private const string On = """
        AggregatedDiscoveryRemoveBetaType AllowUnsafeMalformedObjectDeletion AnonymousAuthConfigurableEndpoints
        AnyVolumeDataSource AuthorizeNodeWithSelectors AuthorizeWithSelectors CRDValidationRatcheting
        CronJobsScheduledAnnotation CustomResourceFieldSelectors DRAAdminAccess DRAPrioritizedList
        DRAResourceClaimDeviceStatus DisableAllocatorDualWrite DynamicResourceAllocation HonorPVReclaimPolicy
        InPlacePodVerticalScaling JobBackoffLimitPerIndex JobManagedBy JobPodReplacementPolicy JobSuccessPolicy
        KubeletFineGrainedAuthz KubeletServiceAccountTokenForCredentialProviders LoadBalancerIPMode
        MatchLabelKeysInPodAffinity MatchLabelKeysInPodTopologySpread MatchLabelKeysInPodTopologySpreadSelectorMerge
        MultiCIDRServiceAllocator NodeInclusionPolicyInPodTopologySpread OpenAPIEnums OrderedNamespaceDeletion
        PodDeletionCost PodIndexLabel PodLevelResources PodLifecycleSleepAction PodLifecycleSleepActionAllowZero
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
        AllowServiceLBStatusOnNonLB AuthorizePodWebsocketUpgradeCreatePermission CBORServingAndStorage
        ClusterTrustBundle ClusterTrustBundleProjection ComponentSLIs ContainerStopSignals CoordinatedLeaderElection
        CrossNamespaceVolumeDataSource DRADeviceTaintRules DRAListTypeAttributes DRANodeAllocatableResources
        DRAResourceClaimGranularStatusAuthorization DRAResourcePoolStatus DRAWorkloadResourceClaims GangScheduling
        GenericWorkload HPAScaleToZero ImageVolumeWithDigest KMSv1 ManifestBasedAdmissionControlConfig
        MaxUnavailableStatefulSet MutablePVNodeAffinity NominatedNodeNameForExpectation
        PersistentVolumeClaimUnusedSinceTime PodCertificateRequest PodLogsQuerySplitStreams SELinuxMount
        ShardedListAndWatch StorageVersionAPI StorageVersionMigrator StrictIPCIDRValidation
        TaintTolerationComparisonOperators TopologyAwareWorkloadScheduling UnknownVersionInteroperabilityProxy
        UserNamespacesHostNetworkSupport UserNamespacesPodSecurityStandards VolumeLimitScaling WorkloadAwarePreemption
        WorkloadWithJob
        """;

    /// <summary>
    /// These gates only tune kube-apiserver, belong to other components, or need a flag that is refused.
    /// </summary>
    private const string WithoutEffect = """
        APIResponseCompression APIServerTracing APIServingWithRoutine AllowDNSOnlyNodeCSR
        AllowOverwriteTerminationGracePeriodSeconds AllowServiceExternalIPs BtreeWatchCache CPUManagerPolicyAlphaOptions
        CPUManagerPolicyBetaOptions CPUManagerPolicyOptions CRIListStreaming CSIMigrationPortworx CSIVolumeHealth
        ChangeContainerStatusOnKubeletRestart ClientsAllowCBOR ClientsPreferCBOR
        CloudControllerManagerWatchBasedRoutesReconciliation CloudControllerManagerWebhook ConcurrentWatchObjectDecode
        ConsistentListFromCache ContainerCheckpoint ContextualLogging CustomCPUCFSQuotaPeriod DRASchedulerFilterTimeout
        DeclarativeValidation DeclarativeValidationBeta DeclarativeValidationTakeover DetectCacheInconsistency
        DisableCPUQuotaWithExclusiveCPUs DisableNodeKubeProxyVersion EventedPLEG ExecProbeTimeout
        ExtendWebSocketsToKubelet ExternalServiceAccountTokenSigner GitRepoVolumeDriver GracefulNodeShutdown
        GracefulNodeShutdownBasedOnPodPriority ImageMaximumGCAge InOrderInformers
        InPlacePodVerticalScalingAllocatedStatus InPlacePodVerticalScalingExclusiveCPUs
        InPlacePodVerticalScalingExclusiveMemory InTreePluginPortworxUnregister InformerResourceVersion
        KubeletCgroupDriverFromCRI KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages KubeletInUserNamespace
        KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet KubeletPodResourcesListUseActivePods
        KubeletRegistrationGetOnExistsOnly KubeletSeparateDiskGC KubeletTracing ListFromCacheSnapshot
        LocalStorageCapacityIsolationFSQuotaMonitoring LogarithmicScaleDown LoggingAlphaOptions LoggingBetaOptions
        MemoryManager MemoryQoS NFTablesProxyMode NodeLogQuery NodeSwap OpportunisticBatching PLEGOnDemandRelist
        PodAndContainerStatsFromCRI PodLevelResourceManagers PodReadyToStartContainersCondition PodsAPI
        PreventStaticPodAPIReferences QOSReserved ReduceDefaultCrashLoopBackOffDecay ReloadKubeletClientCAFile
        ReloadKubeletServerCertificateFile ResilientWatchCacheInitialization RotateKubeletServerCertificate
        RuntimeClassInImageCriApi SchedulerAsyncAPICalls SchedulerAsyncPreemption SchedulerPopFromBackoffQ
        SchedulerQueueingHints SeparateCacheWatchRPC SeparateTaintEvictionController SizeBasedListCostEstimate
        SizeMemoryBackedVolumes StaleControllerConsistencyDaemonSet StaleControllerConsistencyJob
        StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet StorageCapacityScoring
        StorageNamespaceIndex StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf
        StructuredAuthenticationConfigurationEgressSelector StructuredAuthenticationConfigurationJWKSMetrics
        SystemdWatchdog TopologyManagerPolicyAlphaOptions TopologyManagerPolicyBetaOptions TopologyManagerPolicyOptions
        UnauthenticatedHTTP2DOSMitigation WatchCacheInitializationPostStartHook WatchFromStorageWithoutResourceVersion
        WatchListClient WinDSR WinOverlay WindowsCPUAndMemoryAffinity WindowsGracefulNodeShutdown WindowsHostNetwork
        """;

    /// <summary>The version that turns a gate on; null if all versions agree on the gate.</summary>
    public static KubernetesVersion? FirstVersionOf(string gate) =>
        Feature.Find(gate) is { IsGate: true } feature ? feature.Since : null;

    /// <summary>Why no version has this setting; null if some version has it.</summary>
    public static string? Check(string gate, bool isWanted) =>
        FirstVersionOf(gate) is not null || WithoutEffect.Split().Contains(gate) ? null
        : On.Split().Contains(gate) ? (isWanted ? null : "Keelson cannot turn this feature off")
        : Off.Split().Contains(gate) ? (isWanted ? "Keelson does not have this feature" : null)
        : gate == "AllBeta" ? "Keelson has the beta features that are on by default, and no others"
        : "Keelson knows no such feature gate";
}
