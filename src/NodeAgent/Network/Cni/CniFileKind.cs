namespace Keelson.NodeAgent.Network.Cni;

/// <summary>What another program's file in the CNI folder means for the pod network.</summary>
internal enum CniFileKind
{
    /// <summary>Another plugin is to connect the pods.</summary>
    PodNetwork,

    /// <summary>
    /// The file calls our plugin: Multus's file does, and so does a copy of ours with a longer chain.
    /// </summary>
    Delegating,

    /// <summary>A network of nerdctl or Podman, or none at all. The runtime still takes it if it is first.</summary>
    Unrelated,
}
