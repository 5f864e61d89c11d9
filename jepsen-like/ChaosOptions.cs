using Keelson.Chaos.Faults;

namespace Keelson.Chaos;

/// <summary>What a run does.</summary>
internal sealed record ChaosOptions
{
    /// <summary>The server's program and the words before its flags.</summary>
    public required IReadOnlyList<string> Server { get; init; }

    /// <summary>
    /// Another version of it, which members change to when they are started again, and back the next time.
    /// </summary>
    public IReadOnlyList<string>? OtherServer { get; init; }

    public int Members { get; init; } = 3;

    public int Clients { get; init; } = 12;

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Determines faults and requests. What the servers make of them depends on the machine too.</summary>
    public int Seed { get; init; }

    public IReadOnlyList<FaultKind> Faults { get; init; } = Enum.GetValues<FaultKind>();

    /// <summary>Where members keep their data and the history is written.</summary>
    public required string Folder { get; init; }

    /// <summary>
    /// A planted error: reads are sent as serializable, which may be old, and judged as linearizable. The judge has to
    /// notice.
    /// </summary>
    public bool HasStaleReads { get; init; }

    /// <summary>
    /// Another one: pods of the StatefulSet are deleted without a grace period, so that their successors do not wait.
    /// </summary>
    public bool HasForcedDeletions { get; init; }
}
