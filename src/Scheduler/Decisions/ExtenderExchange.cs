namespace Keelson.Scheduler.Decisions;

/// <summary>What the extenders are asked about a pod. They write their response into it.</summary>
internal sealed class ExtenderExchange
{
    /// <summary>The nodes that can run the pod; those that an extender refuses are removed.</summary>
    public List<Node> Nodes { get; init; } = [];

    /// <summary>By node, on the scale of the scheduler's own weighted scores.</summary>
    public Dictionary<string, long> Scores { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, (string Reason, bool IsResolvable)> Refusals { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// For a preemption: by node, the pods that would have to go, and how many of them a budget protects. Extenders
    /// drop nodes and change victims.
    /// </summary>
    public Dictionary<string, (Pod[] Pods, int Violations)>? Victims { get; set; }

    /// <summary>Finds a pod by its node and uid; null if there is none.</summary>
    public Func<string, string, Pod?> FindPod { get; init; } = static (_, _) => null;

    /// <summary>Set if an extender has failed that must not be ignored.</summary>
    public string? Error { get; set; }
}
