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
        foreach ((string key, string text) in ProfileAnnotationRules.FindOld(pod.Spec, annotations))
        {
            // Unlike other warnings, these also come with a refusal.
            if (key.StartsWith(ProfileAnnotationRules.AppArmor, StringComparison.Ordinal))
            {
                warnings?.Add($"metadata.annotations[{key}]: {text}");
            }
        }

        foreach (Container container in (pod.Spec.InitContainers ?? []).Concat(pod.Spec.Containers ?? []))
        {
            container.SecurityContext = Complete(container.SecurityContext, container.Name);
        }

        foreach (EphemeralContainer container in pod.Spec.EphemeralContainers ?? [])
        {
            container.SecurityContext = Complete(container.SecurityContext, container.Name);
        }

        SecurityContext? Complete(SecurityContext? context, string name)
        {
            if (context?.AppArmorProfile is null
                && annotations.TryGetValue(ProfileAnnotationRules.AppArmor + name, out string? annotation)
                && ProfileAnnotationRules.ReadAppArmor(annotation) is { } profile
                && !AppArmorProfile.AreEqual(profile, whole))
            {
                (context ??= new SecurityContext()).AppArmorProfile = profile;
            }

            return context;
        }
    }
}
