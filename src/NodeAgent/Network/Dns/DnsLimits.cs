namespace Keelson.NodeAgent.Network.Dns;

/// <summary>What clients and resolvers can make a name server hold, and for how long.</summary>
internal sealed record DnsLimits
{
    /// <summary>Distinct upstream queries in flight; each has a socket.</summary>
    public int ForwardsMax { get; init; } = 256;

    /// <summary>Queries that wait for the upstream queries in flight.</summary>
    public int WaitingMax { get; init; } = 2048;

    public int ConnectionsMax { get; init; } = 256;

    /// <summary>Queries of one connection that wait for resolvers; it is not read further meanwhile.</summary>
    public int PipelinedMax { get; init; } = 32;

    public long CacheBytesMax { get; init; } = 4 << 20;

    /// <summary>Clients wait five seconds, in which a second resolver must get its turn.</summary>
    public TimeSpan ResolverTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>For a client over TCP to send a whole query, or to take a response.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The file of resolvers is read again when it is needed and was read longer ago than this.</summary>
    public TimeSpan ResolverFileAge { get; init; } = TimeSpan.FromSeconds(1);
}
