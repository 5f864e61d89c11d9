using System.Net.Security;

namespace Keelson.Etcd.Client;

/// <summary>The servers of a channel, and how to connect to them.</summary>
public sealed record EtcdChannelOptions
{
    /// <summary>
    /// The addresses of the servers: <c>http://host:port</c>, <c>https://host:port</c>, <c>unix:///path</c> or, with
    /// TLS, <c>unixs:///path</c>. Calls use them in turn.
    /// </summary>
    public required IReadOnlyList<Uri> Endpoints { get; init; }

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromSeconds(30);

    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The pause before each probe of an endpoint that failed. Until it responds, calls go to the others.
    /// </summary>
    public TimeSpan PenaltyTime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>TLS settings for https and unixs endpoints; null for the platform's defaults.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>Returns such settings for each new connection; overrides <see cref="Tls"/>.</summary>
    public Func<SslClientAuthenticationOptions>? TlsPerConnection { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>How much a server may send on a new stream before any is read. Reading raises it.</summary>
    internal int StreamWindowBytes { get; init; } = 1 << 20;

    /// <summary>Puts a handler between gRPC's client and the connections to a server.</summary>
    internal Func<HttpMessageHandler, HttpMessageHandler> Intercept { get; init; } = static transport => transport;
}
