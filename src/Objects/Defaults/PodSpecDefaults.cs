using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Defaults;

/// <summary>kubernetes, pkg/apis/core/v1/conversion.go: Convert_v1_PodSpec_To_core_PodSpec and back.</summary>
internal static class PodSpecDefaults
{
    /// <summary>
    /// The service account has two fields, serviceAccountName and the deprecated serviceAccount. They are kept equal;
    /// the new one wins.
    /// </summary>
    public static void Apply(PodSpec spec)
    {
        if (spec.ServiceAccountName.Length == 0)
        {
            spec.ServiceAccountName = spec.ServiceAccount;
        }

        spec.ServiceAccount = spec.ServiceAccountName;
    }
}
