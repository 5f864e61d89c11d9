namespace Keelson.Objects;

/// <summary>
/// Defaults for fields that are not set. Constant values are listed in the descriptions in src/Objects/Kinds; those
/// that depend on other fields are computed in <c>Keelson.Objects.Defaults</c>.
/// </summary>
internal static class ObjectDefaults
{
    /// <summary>Applies the defaults of the newest version of Kubernetes; idempotent.</summary>
    public static void Apply(ApiDocument value) => value.SetDefaults();

    /// <summary>
    /// Applies the defaults for an older version, which also drops the fields that it does not serve.
    /// </summary>
    public static void Apply(ApiDocument value, KubernetesVersion version) => Apply(value, new FeatureSet(version));

    internal static void Apply(ApiDocument value, FeatureSet features)
    {
        value.SetDefaults();
        if (features.Version < KubernetesVersion.Newest)
        {
            value.DropNewerThan(features);
        }
    }
}
