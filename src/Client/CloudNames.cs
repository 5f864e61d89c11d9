namespace Keelson.Client;

/// <summary>What a node and the controller of its cloud agree on (k8s.io/cloud-provider, api).</summary>
public static class CloudNames
{
    /// <summary>The taint with which a node waits for its addresses and zone.</summary>
    public const string Uninitialized = "node.cloudprovider.kubernetes.io/uninitialized";

    /// <summary>The annotation with the addresses that the node wants to have first, with commas between.</summary>
    public const string ProvidedAddress = "alpha.kubernetes.io/provided-node-ip";
}
