using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Services;

/// <summary>Where a service's ports lead to in a pod (kubernetes, pkg/api/v1/pod/util.go: FindPort).</summary>
internal static class ServicePorts
{
    /// <summary>
    /// A target port may be a name, which each pod may give to another number; null if the pod has none.
    /// </summary>
    public static int? Find(ServicePort port, Pod pod)
    {
        if (port.TargetPort.Text is not { } name)
        {
            return port.TargetPort.Number;
        }

        IEnumerable<Container> sidecars =
            (pod.Spec.InitContainers ?? []).Where(static container => container.RestartPolicy == "Always");
        return (pod.Spec.Containers ?? []).Concat(sidecars)
            .SelectMany(static container => container.Ports ?? [])
            .FirstOrDefault(other => other.Name == name && other.Protocol == port.Protocol)?.ContainerPortValue;
    }

    /// <summary>The service has no cluster IP; DNS resolves directly to its pods.</summary>
    public static bool IsHeadless(Service service) => service.Spec.ClusterIP == "None";

    /// <summary>The pod's DNS hostname, which it has only under the service named as its subdomain.</summary>
    public static string HostnameOf(Pod pod, Service service) =>
        pod.Spec.Subdomain == service.Metadata.Name ? pod.Spec.Hostname : "";

    public static ObjectReference ReferenceTo(Pod pod) => new()
    {
        Kind = "Pod",
        Namespace = pod.Metadata.Namespace,
        Name = pod.Metadata.Name,
        Uid = pod.Metadata.Uid,
    };
}
