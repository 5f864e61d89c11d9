using Keelson.Etcd.Client;
using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Proxies;

/// <summary>The settings of a gRPC proxy. The defaults are etcd's.</summary>
public sealed record GrpcProxyOptions
{
    /// <summary>
    /// The proxy's one client URL, its metrics URLs, TLS, keep-alives and limits, as a store has them.
    /// </summary>
    public required StoreServerOptions Serving { get; init; }

    /// <summary>The members.</summary>
    public required EtcdChannelOptions Members { get; init; }

    /// <summary>How often the members are asked for their addresses; zero for never.</summary>
    public TimeSpan SyncInterval { get; init; }

    /// <summary>Put before every key; clients do not see it.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>What the list of members shows for this proxy. Empty: it shows the real members.</summary>
    public string Advertised { get; init; } = "127.0.0.1:23790";

    /// <summary>Where proxies register, so that each lists all of them; empty for nowhere.</summary>
    public string ResolverPrefix { get; init; } = "";

    /// <summary>How long a registration outlives its proxy.</summary>
    public long ResolverSeconds { get; init; }

    /// <summary>The largest response that is passed on.</summary>
    public int ResponseBytesMax { get; init; } = int.MaxValue;

    /// <summary>Whether a serializable read is never older than an earlier response.</summary>
    public bool OrdersReads { get; init; }

    /// <summary>Whether each call gets a line in the log.</summary>
    public bool LogsCalls { get; init; }
}
