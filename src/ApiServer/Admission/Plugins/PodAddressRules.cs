using System.Net;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Which addresses a node may give its pods. Services, policies, DNS and the API server's proxy all believe a pod's
/// status, so a node could otherwise take another pod's rights, or send other nodes to any machine.
/// </summary>
internal static class PodAddressRules
{
    /// <summary>
    /// The addresses that a write adds. Those that the pod has already are not judged again, so a pod from a former
    /// network can still be reported and stopped. A pod in the host's network has its node's addresses.
    /// </summary>
    public static string[] FindNew(Pod pod, Pod before) =>
        pod.Spec.HostNetwork ? [] : [.. AddressesOf(pod).Except(AddressesOf(before))];

    /// <summary>Null if all lie in the node's ranges.</summary>
    /// <param name="node">Null if the node is not registered.</param>
    public static string? FindForeign(IEnumerable<string> addresses, Node? node)
    {
        IPNetwork[] ranges =
        [
            .. RangesOf(node).SelectMany(
                static text => IPText.TryParseNetwork(text, out IPNetwork range) ? [range] : (IPNetwork[])[]),
        ];
        return addresses.FirstOrDefault(text => !IPText.TryParse(text, out IPAddress? address)
            || !Array.Exists(ranges, range => range.Contains(address)));
    }

    public static IEnumerable<string> RangesOf(Node? node) =>
        node?.Spec.PodCIDRs ?? (node is { Spec.PodCIDR: [_, ..] only } ? [only] : []);

    private static IEnumerable<string> AddressesOf(Pod pod) =>
        (pod.Status.PodIPs ?? []).Select(static each => each.Ip).Append(pod.Status.PodIP)
            .Where(static address => address.Length > 0);
}
