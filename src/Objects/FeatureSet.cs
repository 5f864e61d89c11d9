namespace Keelson.Objects;

/// <summary>Decides which fields and rules apply in a cluster. Code asks for a feature, not for a version.</summary>
internal sealed record FeatureSet(KubernetesVersion Version, ValidationMode Validation = ValidationMode.Strict)
{
    public static readonly FeatureSet Oldest = new(KubernetesVersion.Oldest);
    public static readonly FeatureSet Newest = new(KubernetesVersion.Newest);

    public bool Has(Feature feature) =>
        feature.IsStrict ? Validation == ValidationMode.Strict : Version >= feature.Since;
}

internal enum ValidationMode
{
    /// <summary>Kubernetes' rules apply.</summary>
    Strict,

    /// <summary>Some rules only warn, because the cluster may hold objects that break them.</summary>
    Lenient,
}
