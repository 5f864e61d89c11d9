using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Defaults;

/// <summary>
/// Removes what a cluster may lack: image volumes and restart policies of single containers (kubernetes,
/// pkg/api/pod/util.go: dropImageVolumes, dropContainerRestartRules). Fields that are simply dropped name their
/// feature in the descriptions.
/// </summary>
internal static class NewerPodFeatures
{
    private const string Sidecar = "Always";

    public static void Drop(PodSpec spec, FeatureSet features)
    {
        if (!features.Has(Feature.ContainerRestartRules))
        {
            DropRestartPolicies(spec);
        }

        if (!features.Has(Feature.ImageVolume))
        {
            DropImages(spec);
        }
    }

    private static void DropRestartPolicies(PodSpec spec)
    {
        foreach (Container container in spec.InitContainers ?? [])
        {
            // This value makes an init container a sidecar, so it stays.
            container.RestartPolicy = container.RestartPolicy == Sidecar ? Sidecar : null;
        }

        foreach (Container container in spec.Containers ?? [])
        {
            container.RestartPolicy = null;
        }

        foreach (EphemeralContainer container in spec.EphemeralContainers ?? [])
        {
            container.RestartPolicy = null;
        }
    }

    private static void DropImages(PodSpec spec)
    {
        HashSet<string> names =
            [.. (spec.Volumes ?? []).Where(static volume => volume.Image is not null).Select(volume => volume.Name)];
        if (names.Count == 0)
        {
            return;
        }

        spec.Volumes!.RemoveAll(static volume => volume.Image is not null);
        IEnumerable<List<VolumeMount>?> mounts = (spec.InitContainers ?? []).Concat(spec.Containers ?? [])
            .Select(static container => container.VolumeMounts)
            .Concat((spec.EphemeralContainers ?? []).Select(static container => container.VolumeMounts));
        foreach (List<VolumeMount>? mounted in mounts)
        {
            mounted?.RemoveAll(mount => names.Contains(mount.Name));
        }
    }
}
