namespace Keelson.Rpc.Tunnels;

/// <summary>Why a stream was not opened (docs/formats/tunnel.md).</summary>
internal enum TunnelRefusal : byte
{
    /// <summary>The node has tried to connect and failed, or the tunnel has too many streams.</summary>
    Failed = 0,

    /// <summary>There is no tunnel to that node, or it has ended meanwhile.</summary>
    NoTunnel = 1,

    /// <summary>The target is neither the node's port nor one of its pods.</summary>
    NotOwn = 2,

    /// <summary>Nothing listens at the target's port.</summary>
    PortClosed = 3,
}
