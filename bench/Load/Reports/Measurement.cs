namespace Keelson.Bench.Load.Reports;

/// <summary>One timed window on one server.</summary>
internal sealed record Measurement
{
    // An idle machine's kernel threads stay below it.
    private const double OthersShareMax = 0.05;

    public required double Seconds { get; init; }

    public required long Operations { get; init; }

    public required double CpuSeconds { get; init; }

    public double SystemSeconds { get; init; }

    /// <summary>The CPU time of each member, in the target's order.</summary>
    public IReadOnlyList<double> CpuSecondsOfMembers { get; init; } = [];

    public required double P50Micros { get; init; }

    public required double P99Micros { get; init; }

    public required double P999Micros { get; init; }

    public required double MaxMicros { get; init; }

    /// <summary>Bytes that the kernel charged the process with: whole pages of the cache.</summary>
    public double WrittenBytesPerOperation { get; init; }

    /// <summary>Bytes that the data's device wrote, for all processes; null if unknown.</summary>
    public double? DeviceBytesPerOperation { get; init; }

    /// <summary>Syncs of the log by the server's own metric; null when it has none.</summary>
    public double? LogSyncsPerOperation { get; init; }

    /// <summary>Commits of its database by the server's own metric.</summary>
    public double? CommitsPerOperation { get; init; }

    /// <summary>Null if they were not counted.</summary>
    public double? SystemCallsPerOperation { get; init; }

    /// <summary>How often a thread of the server slept and was woken.</summary>
    public double? WakeUpsPerOperation { get; init; }

    /// <summary>Context switches: the wake-ups, and the times that a thread was preempted.</summary>
    public double? SwitchesPerOperation { get; init; }

    /// <summary>Leader changes in the window; null if the server does not count them.</summary>
    public double? LeaderChanges { get; init; }

    /// <summary>Calls that failed; they do not count as operations.</summary>
    public int FailedCalls { get; init; }

    /// <summary>The error of the first failed call.</summary>
    public string? FirstFailure { get; init; }

    /// <summary>How much of the machine's CPU went to neither the servers nor this program: above a few percent the
    /// figures are those of a busy machine.</summary>
    public double OthersShare { get; init; }

    public double AnonymousMegabytes { get; init; }

    /// <summary>What the load itself cost, in this process.</summary>
    public double ClientCpuSeconds { get; init; }

    public double ClientCpuMicrosPerOperation => ClientCpuSeconds * 1e6 / Operations;

    public double? SyncsPerOperation => LogSyncsPerOperation + CommitsPerOperation;

    public double OperationsPerSecond => Operations / Seconds;

    public double CpuMicrosPerOperation => CpuSeconds * 1e6 / Operations;

    /// <summary>How much of the CPU time was the kernel's.</summary>
    public double SystemShare => CpuSeconds == 0 ? 0 : SystemSeconds / CpuSeconds;

    /// <summary>The reasons to doubt these figures.</summary>
    public IEnumerable<string> FindWarnings()
    {
        if (FailedCalls > 0)
        {
            yield return $"{FailedCalls} calls failed, the first so: {FirstFailure}";
        }

        if (OthersShare > OthersShareMax)
        {
            yield return $"other programs used more than {OthersShareMax:P0} of the machine";
        }

        if (LeaderChanges > 0)
        {
            yield return "the leader changed, though nothing was done to any member";
        }
    }
}
