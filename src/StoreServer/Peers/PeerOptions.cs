using System.Net;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Peers;

/// <summary>This member's identity, and the limits and timeouts of its peer connections.</summary>
internal sealed record PeerOptions
{
    public required ClusterId Cluster { get; init; }

    public required MemberId Self { get; init; }

    /// <summary>This member's advertised peer URLs, separated by commas.</summary>
    public string Urls { get; init; } = "";

    /// <inheritdoc cref="PeerHello.Directory"/>
    public ulong? Directory { get; init; }

    /// <inheritdoc cref="PeerHello.Generation"/>
    public ulong Generation { get; init; }

    /// <summary>Returns what this member knows to be committed; null for a process without a store.</summary>
    public Func<CommittedTerms?> ReadCommitted { get; init; } = static () => null;

    /// <summary>From where this member connects to others; null lets the platform choose.</summary>
    public IPAddress? LocalAddress { get; init; }

    /// <summary>The source of jitter for the backoff between attempts; called under a lock.</summary>
    public required IRandom Random { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The interval of connection checks.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A connection on which nothing arrives for this many ticks is dead. Ticks are counted instead of time, so that a
    /// process that was paused first reads what arrived meanwhile.
    /// </summary>
    public int IdleTicksMax { get; init; } = 4;

    /// <summary>The time limit for connecting. For a single request it includes TLS and the hello.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The time limit for TLS and the hello of a lane. An overloaded machine that misses it begins the same work again,
    /// so it is as long as etcd's (client/pkg/transport/transport.go).
    /// </summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The first retry delay after a connection was lost; it doubles up to <see cref="RetryMax"/>.</summary>
    public TimeSpan RetryMin { get; init; } = TimeSpan.FromMilliseconds(50);

    public TimeSpan RetryMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a stop waits for what is queued.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Messages that wait for one lane of one member.</summary>
    public int QueueMessagesMax { get; init; } = 4096;

    public long UrgentBytesMax { get; init; } = 4L << 20;

    /// <summary>More than consensus has in flight to one member (RaftOptions.AppendBytesInFlightMax).</summary>
    public long BulkBytesMax { get; init; } = 64L << 20;

    /// <summary>A larger message is neither sent nor taken.</summary>
    public int MessageBytesMax { get; init; } = 256 << 20;

    /// <summary>The maximum number of incoming connections, including those in their handshake.</summary>
    public int AcceptedMax { get; init; } = 256;

    /// <summary>Makes the stream to a member's URL a secure one; see <see cref="PeerTls"/>.</summary>
    public Func<Stream, EndpointUrl, CancellationToken, Task<Stream>> SecureOutgoing { get; init; } =
        static (stream, _, _) => Task.FromResult(stream);

    /// <summary>Secures a stream that was accepted at a URL.</summary>
    public Func<Stream, EndpointUrl, CancellationToken, Task<Stream>> SecureIncoming { get; init; } =
        static (stream, _, _) => Task.FromResult(stream);

    public long QueueBytesMax(PeerLane lane) => lane == PeerLane.Urgent ? UrgentBytesMax : BulkBytesMax;
}
