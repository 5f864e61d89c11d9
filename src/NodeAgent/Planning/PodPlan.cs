namespace Keelson.NodeAgent.Planning;

/// <summary>What to do for a pod now.</summary>
internal sealed record PodPlan
{
    /// <summary>In order; consecutive stops run concurrently.</summary>
    public required IReadOnlyList<PodStep> Steps { get; init; }

    public required PodStatus Status { get; init; }

    /// <summary>When to plan again even if nothing else changes.</summary>
    public DateTimeOffset? ResyncAt { get; init; }

    /// <summary>Nothing of the pod runs, and the API server may forget it.</summary>
    public bool MayDelete { get; init; }

    /// <summary>Nothing is left of the pod, here and at the API server.</summary>
    public bool IsOver { get; init; }
}
