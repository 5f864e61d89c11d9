namespace Keelson.Bench.Scale.Runs;

/// <summary>The figures of a run, or only why it has none.</summary>
internal sealed record RunResult(string Server, ScaleOptions Options)
{
    public string? Error { get; init; }

    public IReadOnlyList<PhaseResult> Phases { get; init; } = [];

    public int? NotReadyNodes { get; init; }

    /// <summary>Includes the nodes' heartbeats while the pods start.</summary>
    public double? CpuMillisPerPod => Find("start")?.CpuSeconds * 1000 / Options.Pods;

    public double? IdleCores => Find("idle")?.Cores;

    public long? MemoryBytes => Phases.Max(static phase => (long?)phase.MemoryBytes);

    public PhaseResult? Find(string name) => Phases.FirstOrDefault(phase => phase.Name == name);
}
