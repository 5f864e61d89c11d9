using System.Net;

namespace Keelson.NodeAgent.Tunnels;

/// <summary>What came of dialling an address.</summary>
/// <param name="Master">The own address of the master that responded; null if none did.</param>
internal sealed record TunnelAttempt(IPEndPoint? Master)
{
    /// <summary>Null if the attempt failed, or the node has a tunnel to that master already.</summary>
    public MasterTunnel? Tunnel { get; init; }

    /// <summary>Carries the tunnel, and is closed after it.</summary>
    public Stream? Connection { get; init; }

    /// <summary>Empty if a master responded.</summary>
    public string Failure { get; init; } = "";

    /// <summary>The server takes no tunnel of this node, as kube-apiserver does not.</summary>
    public bool IsRefused { get; init; }
}
