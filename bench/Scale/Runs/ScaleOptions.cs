namespace Keelson.Bench.Scale.Runs;

/// <summary>The load of one run. The command line describes each option.</summary>
internal sealed record ScaleOptions
{
    public string Mode { get; init; } = "kubelet";

    public int Masters { get; init; } = 1;

    public int Nodes { get; init; }

    /// <summary>Whether each node keeps a tunnel to each master, which only Keelson accepts.</summary>
    public bool Tunnels { get; init; }

    public int Pods { get; init; } = 3000;

    public int ServiceEvery { get; init; } = 10;

    public int ConfigEvery { get; init; } = 10;

    public int IdleSeconds { get; init; } = 20;

    public int SteadySeconds { get; init; } = 20;

    public int Churn { get; init; }

    public int RestSeconds { get; init; }

    public bool Restart { get; init; }

    /// <summary>How long a run goes on after the recovery: longer than the node controller's grace period.</summary>
    public int GraceSeconds { get; init; } = 60;

    public int DeadlineSeconds { get; init; } = 1800;

    public string? PerfFile { get; init; }

    public string? PerfPhase { get; init; }
}
