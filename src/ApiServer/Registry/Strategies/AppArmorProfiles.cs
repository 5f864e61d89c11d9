using Keelson.Objects.CoreV1;
using Keelson.Validation.Pods;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Old clients set a container's AppArmor profile by annotation, and kubelets read only the field. The one is converted
/// to the other (kubernetes, pkg/registry/core/pod/strategy.go: applyAppArmorVersionSkew).
/// </summary>
internal static class AppArmorProfiles
{
    public static void CopyToFields(Pod pod, Requests.ResponseWarnings? warnings)
    {
        if (pod.Metadata.Annotations is not { } annotations || pod.Spec.Os?.Name == "windows")
        {
            return;
        }

        AppArmorProfile? whole = pod.Spec.SecurityContext?.AppArmorProfile;
        List<Container> containers = [.. pod.Spec.InitContainers ?? [], .. pod.Spec.Containers ?? []];
        foreach ((string key, string text) in ProfileAnnotationRules.FindOld(pod.Spec, annotations))
        {
            // Unlike other warnings, these also come with a refusal.
            if (key.StartsWith(ProfileAnnotationRules.AppArmor, StringComparison.Ordinal))
            {
                warnings?.Add($"metadata.annotations[{key}]: {text}");
            }
        }

        foreach (Container container in containers.Where(
            static container => container.SecurityContext?.AppArmorProfile is null))
        {
            if (annotations.TryGetValue(ProfileAnnotationRules.AppArmor + container.Name, out string? text)
                && ProfileAnnotationRules.ReadAppArmor(text) is { } profile
                && !AppArmorProfile.AreEqual(profile, whole))
            {
                (container.SecurityContext ??= new SecurityContext()).AppArmorProfile = profile;
            }
        }
    }
}
