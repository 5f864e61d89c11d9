using System.Net;

namespace Keelson.Bench.Consensus;

/// <summary>A member's options.</summary>
internal sealed record DotNextOptions
{
    public required string Directory { get; init; }

    /// <summary>Where it serves clients.</summary>
    public required IPEndPoint Client { get; init; }

    /// <summary>Where the other members reach it.</summary>
    public required IPEndPoint Peer { get; init; }

    /// <summary>The peer addresses of all members, this one included.</summary>
    public required IReadOnlyList<IPEndPoint> Members { get; init; }

    public required int HeartbeatMilliseconds { get; init; }

    /// <summary>The shortest election timeout; the longest is twice that, as in Keelson.</summary>
    public required int ElectionMilliseconds { get; init; }
}
