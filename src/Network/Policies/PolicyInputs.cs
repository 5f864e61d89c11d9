using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Network.Policies;

/// <summary>What the policies of a node depend on.</summary>
/// <param name="Policies">The policies of all namespaces.</param>
/// <param name="Pods">The pods of all nodes.</param>
/// <param name="Namespaces">The namespaces with their labels.</param>
internal sealed record PolicyInputs(
    IReadOnlyList<NetworkPolicy> Policies, IReadOnlyList<Pod> Pods, IReadOnlyList<Namespace> Namespaces)
{
    /// <summary>Replaces what the API server says of these pods, and of earlier holders of their addresses.</summary>
    /// <param name="own">Pods with the addresses that their sandboxes have now.</param>
    public PolicyInputs With(IReadOnlyList<Pod> own)
    {
        HashSet<string> uids = [.. own.Select(static pod => pod.Metadata.Uid)];
        HashSet<string> taken = [.. own.Where(PodAddresses.IsInNetwork).Select(static pod => pod.Status.PodIP)];
        bool IsCurrent(Pod pod) => !uids.Contains(pod.Metadata.Uid) && !taken.Contains(pod.Status.PodIP);

        return this with { Pods = [.. own, .. Pods.Where(IsCurrent)] };
    }
}
