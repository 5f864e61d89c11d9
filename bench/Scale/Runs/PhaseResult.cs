namespace Keelson.Bench.Scale.Runs;

/// <summary>What one phase cost all processes of the control plane, and what their clients saw.</summary>
internal sealed record PhaseResult(string Name, double Seconds, double CpuSeconds)
{
    public double Cores => CpuSeconds / Seconds;

    /// <summary>The most resident memory, sampled each second.</summary>
    public long MemoryBytes { get; init; }

    public Percentiles? Leases { get; init; }

    public Percentiles? Calls { get; init; }

    public Percentiles? Lists { get; init; }

    public Percentiles? PodStarts { get; init; }

    public long Watches { get; init; }

    public long Events { get; init; }

    public long Relists { get; init; }

    public long Errors { get; init; }

    public string? LastError { get; init; }

    public double GeneratorCpuSeconds { get; init; }

    public long GeneratorBytes { get; init; }

    /// <summary>Of everything else on the machine. Latencies mean little unless it is small.</summary>
    public double OtherCpuSeconds { get; init; }
}
