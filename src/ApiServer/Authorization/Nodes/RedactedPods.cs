using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>
/// What a node may know of other nodes' pods: all that network policies need. They remain Pod objects, so that nodes of
/// every version can read them.
/// </summary>
internal static class RedactedPods
{
    /// <summary>Every node gets the same events at about the same time, so few entries are enough.</summary>
    private static readonly RedactionCache Recent =
        new(1024, static pod => (Redact((Pod)pod), ((Pod)pod).Spec.NodeName));

    /// <summary>Whether a field selector tells no more than the redacted pods do.</summary>
    public static bool HasField(string field) => field is "metadata.name" or "metadata.namespace" or "spec.nodeName"
        or "spec.hostNetwork" or "status.phase" or "status.podIP" or "status.podIPs";

    /// <param name="pod">The stored pod.</param>
    /// <param name="reader">The node whose own pods stay whole; null for none.</param>
    public static StoredObject Of(in StoredObject pod, string? reader)
    {
        (ReadOnlyMemory<byte> value, string node) = Recent.Of(pod);
        return node == reader ? pod : pod with { Value = value };
    }

    /// <summary>The times and the phase decide which of two pods has an address that both show.</summary>
    private static Pod Redact(Pod pod) => new()
    {
        Metadata =
        {
            Name = pod.Metadata.Name,
            Namespace = pod.Metadata.Namespace,
            Uid = pod.Metadata.Uid,
            Labels = pod.Metadata.Labels,
            CreationTimestamp = pod.Metadata.CreationTimestamp,
            DeletionTimestamp = pod.Metadata.DeletionTimestamp,
        },
        Spec =
        {
            NodeName = pod.Spec.NodeName,
            HostNetwork = pod.Spec.HostNetwork,
            Containers = [new() { Name = "redacted", Ports = [.. NamedPortsOf(pod.Spec)] }],
        },
        Status = { Phase = pod.Status.Phase, PodIP = pod.Status.PodIP, PodIPs = pod.Status.PodIPs },
    };

    private static IEnumerable<ContainerPort> NamedPortsOf(PodSpec spec) =>
        from container in (spec.Containers ?? [])
            .Concat((spec.InitContainers ?? []).Where(static container => container.RestartPolicy == "Always"))
        from port in container.Ports ?? []
        where port.Name.Length > 0
        select new ContainerPort
        {
            Name = port.Name,
            Protocol = port.Protocol,
            ContainerPortValue = port.ContainerPortValue,
        };
}
