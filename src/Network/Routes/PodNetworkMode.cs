namespace Keelson.Network.Routes;

/// <summary>How the pods of a node get their interfaces and reach those of other nodes.</summary>
internal enum PodNetworkMode
{
    /// <summary>Routes to nodes on the same link, vxlan to others; nothing if another plugin is installed.</summary>
    Auto,

    /// <summary>Routes only: all nodes are on one link.</summary>
    Routes,

    /// <summary>vxlan to all nodes, for networks that carry only the nodes' own addresses.</summary>
    Vxlan,

    /// <summary>WireGuard to all nodes, also behind NAT. Nothing is sent in the clear.</summary>
    WireGuard,

    /// <summary>Another plugin provides the pod network.</summary>
    None,
}
