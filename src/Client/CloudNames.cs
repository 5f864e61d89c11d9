namespace Keelson.Client;

/// <summary>Names that a node and its cloud controller share (k8s.io/cloud-provider, api).</summary>
internal static class CloudNames
{
    /// <summary>The taint with which a node waits for its addresses and zone.</summary>
    public const string Uninitialized = "node.cloudprovider.kubernetes.io/uninitialized";

    /// <summary>The annotation with the node's preferred addresses, separated by commas.</summary>
    public const string ProvidedAddress = "alpha.kubernetes.io/provided-node-ip";
}
