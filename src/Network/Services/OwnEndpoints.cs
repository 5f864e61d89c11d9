using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Services;

/// <summary>
/// Corrects a Service's endpoints on an autonomous node. The cluster cannot know the addresses and the readiness of the
/// node's pods while the node is offline, and for some moments afterwards.
/// </summary>
internal static class OwnEndpoints
{
    /// <param name="findPod">Returns a pod of this node with the status that the node has found; null for none.</param>
    /// <returns>Slices that need no correction are returned as they are.</returns>
    public static IReadOnlyList<EndpointSlice> Of(
        Service service,
        IReadOnlyList<EndpointSlice> slices,
        string node,
        Func<ObjectReference, Pod?> findPod,
        bool isOffline)
    {
        EndpointSlice[] corrected =
        [
            .. slices.Select(slice => Change(slice, endpoint =>
                endpoint is { TargetRef: { Kind: "Pod" } target } && endpoint.NodeName == node
                    && findPod(target) is { } pod
                    ? Correct(endpoint, pod, service, slice.AddressType)
                    : endpoint)),
        ];

        // The names of a headless Service stand for single pods, which no other pod can replace.
        if (!isOffline || service.Spec.ClusterIP == "None")
        {
            return corrected;
        }

        // Other nodes are probably out of reach too. They stay in use only if this node has no ready endpoint.
        HashSet<string> served =
        [
            .. from slice in corrected
               where slice.Endpoints?.Exists(each => each.NodeName == node && each.Conditions.Ready != false) == true
               select slice.AddressType,
        ];
        return Array.ConvertAll(corrected, slice => served.Contains(slice.AddressType)
            ? Change(slice, endpoint => endpoint.NodeName is null || endpoint.NodeName == node ? endpoint : null)
            : slice);
    }

    private static EndpointSlice Change(EndpointSlice slice, Func<Endpoint, Endpoint?> change)
    {
        List<Endpoint> before = slice.Endpoints ?? [];
        List<Endpoint> after = [.. before.Select(change).OfType<Endpoint>()];
        return after.SequenceEqual(before, ReferenceEqualityComparer.Instance) ? slice : new EndpointSlice
        {
            Metadata = slice.Metadata,
            AddressType = slice.AddressType,
            Ports = slice.Ports,
            Endpoints = after,
        };
    }

    /// <summary>By the rules of the controller of EndpointSlices.</summary>
    private static Endpoint Correct(Endpoint endpoint, Pod pod, Service service, string addressType)
    {
        List<string> addresses =
        [
            .. (pod.Status.PodIPs ?? []).Select(static each => each.Ip)
                .Where(address => address.Contains(':', StringComparison.Ordinal) == (addressType == "IPv6")),
        ];
        bool isServing =
            pod.Status.Conditions?.Exists(static each => each is { Type: "Ready", Status: "True" }) == true;
        bool isTerminating = pod.Metadata.DeletionTimestamp is not null;
        Endpoint corrected = endpoint.Clone();
        if (addresses.Count > 0)
        {
            corrected.Addresses = addresses;
        }

        corrected.Conditions = new EndpointConditions
        {
            Ready = service.Spec.PublishNotReadyAddresses || (isServing && !isTerminating),
            Serving = isServing,
            Terminating = isTerminating,
        };
        return corrected.DeepEquals(endpoint) ? endpoint : corrected;
    }
}
