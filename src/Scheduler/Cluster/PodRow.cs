namespace Keelson.Scheduler.Cluster;

/// <summary>A pod on a node, or one that is about to be there.</summary>
/// <param name="Uid">Identifies the pod.</param>
/// <param name="Node">The slot of its node in the table.</param>
internal sealed record PodRow(string Uid, PodProfile Profile, int Node)
{
    public required Pod Pod { get; init; }

    /// <summary>Room is kept for it, but it may yet go elsewhere.</summary>
    public bool IsNominated { get; init; }

    /// <summary>The pod is being deleted.</summary>
    public bool IsTerminating => Pod.Metadata.DeletionTimestamp is not null;

    /// <summary>The pod is being deleted to make room for another pod.</summary>
    public bool IsPreempted => IsTerminating && Pod.Status.Conditions?.Exists(
        static condition => condition is { Type: "DisruptionTarget", Status: "True", Reason: "PreemptionByScheduler" })
        == true;

    public int Priority => Profile.Needs.Priority;
}
