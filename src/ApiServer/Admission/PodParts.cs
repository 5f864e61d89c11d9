using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission;

/// <summary>Finds the templates in workloads, and the containers in pods.</summary>
internal static class PodParts
{
    public static PodTemplateSpec? TemplateOf(KubernetesObject value) => value switch
    {
        PodTemplate template => template.Template,
        ReplicationController controller => controller.Spec.Template,
        Deployment deployment => deployment.Spec.Template,
        ReplicaSet set => set.Spec.Template,
        StatefulSet set => set.Spec.Template,
        DaemonSet set => set.Spec.Template,
        Job job => job.Spec.Template,
        CronJob job => job.Spec.JobTemplate.Spec.Template,
        _ => null,
    };

    /// <summary>Leaves out ephemeral containers, which have another type.</summary>
    public static IEnumerable<Container> ContainersOf(Pod pod) =>
        (pod.Spec.InitContainers ?? []).Concat(pod.Spec.Containers ?? []);

    public static IEnumerable<string> ImagesOf(Pod pod) => ContainersOf(pod).Select(static container => container.Image)
        .Concat((pod.Spec.EphemeralContainers ?? []).Select(static container => container.Image));

    /// <summary>One value of each container of all three sorts, with the container's path in the spec.</summary>
    public static IEnumerable<(string Path, T Value)> Select<T>(
        PodSpec spec, Func<Container, T> read, Func<EphemeralContainer, T> readEphemeral) =>
    [
        .. (spec.InitContainers ?? []).Select((one, at) => ($"initContainers[{at}]", read(one))),
        .. (spec.Containers ?? []).Select((one, at) => ($"containers[{at}]", read(one))),
        .. (spec.EphemeralContainers ?? []).Select((one, at) => ($"ephemeralContainers[{at}]", readEphemeral(one))),
    ];
}
