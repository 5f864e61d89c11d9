using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Network.Policies;

/// <summary>What the policies of a node depend on.</summary>
/// <param name="Policies">Of all namespaces.</param>
/// <param name="Pods">Of all nodes.</param>
/// <param name="Namespaces">With their labels.</param>
internal sealed record PolicyInputs(
    IReadOnlyList<NetworkPolicy> Policies, IReadOnlyList<Pod> Pods, IReadOnlyList<Namespace> Namespaces);
