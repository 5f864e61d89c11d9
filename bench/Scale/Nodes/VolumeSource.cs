using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>A ConfigMap or Secret that a pod mounts.</summary>
internal readonly record struct VolumeSource(string Namespace, string Resource, string Name)
{
    public string Path => $"/api/v1/namespaces/{Namespace}/{Resource}/{Name}";

    public string WatchPath => $"/api/v1/namespaces/{Namespace}/{Resource}?fieldSelector=metadata.name%3D{Name}";

    /// <summary>Includes kube-root-ca.crt, which admission projects into every pod.</summary>
    public static VolumeSource[] Of(Pod pod)
    {
        List<Volume> volumes = pod.Spec.Volumes ?? [];
        IEnumerable<VolumeSource> Named(string resource, IEnumerable<string?> names) =>
            names.OfType<string>().Select(name => new VolumeSource(pod.Metadata.Namespace, resource, name));
        return
        [
            .. Named("secrets", volumes.Select(static volume => volume.Secret?.SecretName)),
            .. Named("configmaps", volumes.Select(static volume => volume.ConfigMap?.Name)),
            .. Named("configmaps", volumes.SelectMany(static volume => volume.Projected?.Sources ?? [])
                .Select(static source => source.ConfigMap?.Name)),
        ];
    }
}
