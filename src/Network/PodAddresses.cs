using Keelson.Objects.CoreV1;

namespace Keelson.Network;

/// <summary>Where a pod is in the pod network.</summary>
internal static class PodAddresses
{
    /// <summary>The name prefix of a node's links to its pods; rules recognise pod traffic by it.</summary>
    public const string LinkPrefix = "keel";

    /// <summary>
    /// Whether the pod has or will get its own address. A terminated pod's address may have been reused.
    /// </summary>
    public static bool IsInNetwork(Pod pod) =>
        !pod.Spec.HostNetwork && pod.Status.Phase is not ("Succeeded" or "Failed");

    /// <summary>The pod's address in this family; null if the pod has no address of its own.</summary>
    public static IPAddress? Of(Pod pod, IPFamily family) => !IsInNetwork(pod) ? null
        : Addresses.ParseAll(pod.Status.PodIPs?.Select(static ip => ip.Ip) ?? [pod.Status.PodIP])
            .FirstOrDefault(address => address.Family == family);

    /// <summary>The ports of the pod's containers and sidecars.</summary>
    public static IEnumerable<ContainerPort> PortsOf(Pod pod) => (pod.Spec.Containers ?? [])
        .Concat((pod.Spec.InitContainers ?? []).Where(static container => container.RestartPolicy == "Always"))
        .SelectMany(static container => container.Ports ?? []);
}
