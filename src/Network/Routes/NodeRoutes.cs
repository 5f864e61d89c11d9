namespace Keelson.Network.Routes;

/// <summary>The part of a plan that leads to one other node.</summary>
internal sealed class NodeRoutes
{
    public List<PlannedRoute> Routes { get; } = [];

    public List<TunnelPeer> Peers { get; } = [];
}
