using Keelson.Simulation.OneNode;

namespace Keelson.Simulation;

/// <summary>The result of a seed.</summary>
internal sealed record SeedReport(ulong Seed, string Settings)
{
    /// <summary>The violation; null if there is none.</summary>
    public string? Violation { get; init; }

    /// <summary>The last events before a violation.</summary>
    public string Journal { get; init; } = "";

    /// <summary>Equal for runs with the same events.</summary>
    public ulong TraceHash { get; init; }

    public long Events { get; init; }

    /// <summary>Number of calls, and of those that were answered.</summary>
    public (int All, int Answered) Calls { get; init; }

    public long VirtualMicroseconds { get; init; }

    public int Boots { get; init; }

    public int WatchItems { get; init; }

    /// <summary>Terms with a leader.</summary>
    public int Terms { get; init; }

    /// <summary>Snapshots that members installed.</summary>
    public int States { get; init; }

    /// <summary>Membership changes.</summary>
    public int Changes { get; init; }

    public int ExpiredLeases { get; init; }

    public IReadOnlyList<long> Faults { get; init; } = [];

    /// <summary>Formats the number of faults by type.</summary>
    public static string Describe(IReadOnlyList<long> faults) => string.Join(
        ' ',
        Enum.GetValues<NodeFault>().Take(faults.Count).Where(fault => faults[(int)fault] > 0)
            .Select(fault => $"{fault} {faults[(int)fault]}"));

    public override string ToString() =>
        $"seed {Seed}: {(Violation is null ? "kept all promises" : "FAILED")}, trace {TraceHash:x16}, "
        + $"{VirtualMicroseconds / 1_000_000} s, {Events} events, {Calls.Answered} of {Calls.All} calls answered, "
        + $"{WatchItems} watch items, {ExpiredLeases} leases expired, {Boots} starts, {Terms} terms, "
        + $"{States} states installed, {Changes} changes of members, faults: {Describe(Faults)}"
        + (Violation is null ? "" : $"\n{Settings}\n{Violation}");
}
