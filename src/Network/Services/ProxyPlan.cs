namespace Keelson.Network.Services;

/// <summary>What a node does for one service, or for the host ports of one pod.</summary>
internal sealed record ProxyPlan(IReadOnlyList<Forwarding> Forwardings, IReadOnlyList<Relay> Relays)
{
    public static ProxyPlan Nothing { get; } = new([], []);

    public HealthCheckPort? HealthCheckPort { get; init; }
}
