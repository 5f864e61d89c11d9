namespace Keelson.Network.Services;

/// <summary>
/// Why a destination is forwarded. When two want the same, the earlier kind wins: whoever writes a Service can name any
/// external address, and must not get what the cluster gave to another.
/// </summary>
internal enum DestinationKind
{
    ClusterIP,
    NodePort,
    LoadBalancer,
    HostPort,
    ExternalIP,
}
