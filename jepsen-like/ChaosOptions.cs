using Keelson.Chaos.Faults;

namespace Keelson.Chaos;

/// <summary>What a run does.</summary>
internal sealed record ChaosOptions
{
    /// <summary>The server's executable and the arguments that come before its flags.</summary>
    public required IReadOnlyList<string> Server { get; init; }

    /// <summary>Another server version. Members alternate between the two versions each time they restart.</summary>
    public IReadOnlyList<string>? OtherServer { get; init; }

    /// <summary>Flags for all members, besides their names and addresses.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>Whether each member gets a <see cref="Servers.MachineDisk"/>.</summary>
    public bool HasDisks { get; init; }

    public int Members { get; init; } = 3;

    public int Clients { get; init; } = 12;

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Determines faults and requests. How the servers react also depends on the machine.</summary>
    public int Seed { get; init; }

    public IReadOnlyList<FaultKind> Faults { get; init; } = Enum.GetValues<FaultKind>();

    /// <summary>Where members keep their data and the history is written.</summary>
    public required string Folder { get; init; }

    /// <summary>
    /// A planted error that the checker must find: reads are sent as serializable, so they may be stale, but are
    /// checked as linearizable.
    /// </summary>
    public bool HasStaleReads { get; init; }

    /// <summary>
    /// A planted error: the StatefulSet's pods are deleted without a grace period, so their replacements do not wait.
    /// </summary>
    public bool HasForcedDeletions { get; init; }
}
