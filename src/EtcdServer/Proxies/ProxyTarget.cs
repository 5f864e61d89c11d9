namespace Keelson.EtcdServer.Proxies;

/// <summary>A member that a proxy forwards to.</summary>
/// <param name="Url">Where it serves clients.</param>
public sealed record ProxyTarget(Uri Url)
{
    /// <inheritdoc cref="Discovery.SrvTarget.Priority"/>
    public int Priority { get; init; }

    /// <inheritdoc cref="Discovery.SrvTarget.Weight"/>
    public int Weight { get; init; }
}
