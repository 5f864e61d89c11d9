using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;

namespace Keelson.Chaos;

/// <summary>What a run does.</summary>
internal sealed record ChaosOptions
{
    /// <summary>Another server version. Members alternate between the two versions each time they restart.</summary>
    public ServerKind? OtherServer { get; init; }

    /// <summary>Flags for all members, besides their names and addresses.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>Whether each member gets a <see cref="Servers.MachineDisk"/>.</summary>
    public bool HasDisks { get; init; }

    public int Members { get; init; } = 3;

    public int Clients { get; init; } = 12;

    /// <summary>Zero for a run of <see cref="Rounds"/>.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(60);

    public int Rounds { get; init; }

    public TimeSpan FaultLength { get; init; }

    /// <summary>How long a member may take to serve again, a watch to catch up, and a lease to end.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(2);

    public IReadOnlyList<Aim> Aims { get; init; } = [];

    public IReadOnlyList<CommandFault> Commands { get; init; } = [];

    /// <summary>Whether only the calls of Kubernetes are made.</summary>
    public bool IsSubset { get; init; }

    public bool MayCompact { get; init; }

    /// <summary>Whether the store is known to compact only when the run asks for it.</summary>
    public bool IsOnlyCompactor { get; init; }

    /// <summary>Whether each revision is known to come from a change of the run's keys.</summary>
    public bool IsOnlyWriter { get; init; }

    public HeaderRule WatchHeaders { get; init; }

    /// <summary>A <see cref="Clients.Stretch"/> ends after so many calls, which take several KB each.</summary>
    public int CallsPerStretch { get; init; } = 50_000;

    /// <summary>If not 0, the faults are those of <see cref="Disks.DiskBench"/>, on so much data.</summary>
    public int DataMebibytes { get; init; }

    /// <summary>Determines faults and requests. How the servers react also depends on the machine.</summary>
    public int Seed { get; init; }

    public IReadOnlyList<FaultKind> Faults { get; init; } = Enum.GetValues<FaultKind>();

    /// <summary>Whether the user chose <see cref="Faults"/>, and so expects each of them.</summary>
    public bool AreFaultsNamed { get; init; }

    /// <summary>Where members keep their data and the history is written.</summary>
    public string Folder { get; init; } = "";

    /// <summary>A planted error: lists accept any version, but are checked as linearizable.</summary>
    public bool HasStaleReads { get; init; }

    /// <summary>
    /// A planted error: the StatefulSet's pods are deleted without a grace period, so their replacements do not wait.
    /// </summary>
    public bool HasForcedDeletions { get; init; }
}
