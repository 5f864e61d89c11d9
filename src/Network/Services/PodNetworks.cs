namespace Keelson.Network.Services;

/// <summary>Which addresses are those of pods.</summary>
/// <param name="OfNode">The ranges of this node.</param>
/// <param name="OfCluster">
/// The ranges of all nodes. Null where another plugin makes the pod network: it then masquerades what leaves the
/// cluster, and any address may be a pod's.
/// </param>
internal sealed record PodNetworks(IReadOnlyList<IPNetwork> OfNode, IReadOnlyList<IPNetwork>? OfCluster);
