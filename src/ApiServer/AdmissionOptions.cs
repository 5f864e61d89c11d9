namespace Keelson.ApiServer;

/// <summary>Which admission plugins run, by kube-apiserver's names, and their settings.</summary>
public sealed record AdmissionOptions
{
    public const int DefaultTolerationSeconds = 300;

    /// <summary>
    /// On unless they are disabled. The last five do nothing in versions whose features they lack, as upstream.
    /// </summary>
    public static IReadOnlyList<string> DefaultPlugins { get; } =
    [
        "CertificateApproval", "CertificateSigning", "CertificateSubjectRestriction", "DefaultIngressClass",
        "DefaultStorageClass", "DefaultTolerationSeconds", "LimitRanger", "MutatingAdmissionWebhook",
        "NamespaceLifecycle", "NodeRestriction", "PersistentVolumeClaimResize", "PodSecurity", "Priority",
        "ResourceQuota", "RuntimeClass", "ServiceAccount", "StorageObjectInUseProtection", "TaintNodesByCondition",
        "ValidatingAdmissionPolicy", "ValidatingAdmissionWebhook",
        "ClusterTrustBundleAttest", "MutatingAdmissionPolicy", "NodeDeclaredFeatureValidator", "PodResizeValidator",
        "PodTopologyLabels",
    ];

    /// <summary>Plugins that are off unless they are enabled.</summary>
    public static IReadOnlyList<string> OptionalPlugins { get; } =
    [
        "AlwaysAdmit", "AlwaysDeny", "AlwaysPullImages", "DenyServiceExternalIPs", "EventRateLimit",
        "ExtendedResourceToleration", "ImagePolicyWebhook", "LimitPodHardAntiAffinityTopology",
        "NamespaceAutoProvision", "NamespaceExists", "OwnerReferencesPermissionEnforcement", "PodNodeSelector",
        "PodTolerationRestriction",
    ];

    public IReadOnlyList<string> Enabled { get; init; } = [];

    public IReadOnlyList<string> Disabled { get; init; } = [];

    /// <summary>An AdmissionConfiguration, which is read at the start; null for none.</summary>
    public string? ConfigurationFile { get; init; }

    public bool AllowsPrivileged { get; init; } = true;

    /// <summary>How long a pod stays on a node that is not ready, unless it says otherwise.</summary>
    public long NotReadySeconds { get; init; } = DefaultTolerationSeconds;

    /// <summary>The default toleration for a node that does not respond.</summary>
    public long UnreachableSeconds { get; init; } = DefaultTolerationSeconds;

    /// <summary>
    /// Reads the users of a kubeconfig, whose names say for which webhooks they are. It throws
    /// <see cref="IOException"/> or <see cref="FormatException"/> if it cannot.
    /// </summary>
    public Func<string, IReadOnlyDictionary<string, WebhookUser>> ReadUsers { get; init; } = static path =>
        throw new FormatException($"{path} cannot be read: set {nameof(AdmissionOptions)}.{nameof(ReadUsers)}");

    public static bool IsPlugin(string name) => DefaultPlugins.Contains(name) || OptionalPlugins.Contains(name);

    internal bool Runs(string plugin)
    {
        Invariant.Require(IsPlugin(plugin));
        return Enabled.Contains(plugin) || (DefaultPlugins.Contains(plugin) && !Disabled.Contains(plugin));
    }
}
